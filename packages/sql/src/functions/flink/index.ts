import type { FunctionDefinition } from '../definition.ts'
import { FLINK_AGGREGATES } from './aggregates.ts'
import { FLINK_NUMBER_FUNCTIONS } from './numbers.ts'
import { FLINK_PARSING_FUNCTIONS } from './parsing.ts'
import { FLINK_STRING_FUNCTIONS } from './strings.ts'
import { FLINK_TIME_FUNCTIONS } from './times.ts'

/** Many of Flink's functions share a name with one of ksqlDB's, so plans store them with this prefix. */
export const FLINK_PREFIX = 'FLINK.'

/** The functions of Flink's dialect that cannot be written with those of the other one. */
export const FLINK_FUNCTIONS: readonly FunctionDefinition[] = [
  ...FLINK_TIME_FUNCTIONS,
  ...FLINK_STRING_FUNCTIONS,
  ...FLINK_NUMBER_FUNCTIONS,
  ...FLINK_PARSING_FUNCTIONS,
  ...FLINK_AGGREGATES,
].map((definition) => ({ ...definition, name: FLINK_PREFIX + definition.name }))
