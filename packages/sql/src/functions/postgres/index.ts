import type { FunctionDefinition } from '../definition.ts'
import { POSTGRES_AGGREGATES } from './aggregates.ts'
import { POSTGRES_ARRAY_FUNCTIONS } from './arrays.ts'
import { POSTGRES_JSON_FUNCTIONS } from './json.ts'
import { POSTGRES_NUMBER_FUNCTIONS } from './numbers.ts'
import { POSTGRES_OUTPUT_FUNCTIONS } from './output.ts'
import { POSTGRES_STRING_FUNCTIONS } from './strings.ts'
import { POSTGRES_TIME_FUNCTIONS } from './times.ts'

export const POSTGRES_PREFIX = 'POSTGRES.'

/** The operations of a live view whose results differ from those of both dialects. Plans store their names. */
export const POSTGRES_FUNCTIONS: readonly FunctionDefinition[] = [
  ...POSTGRES_AGGREGATES,
  ...POSTGRES_ARRAY_FUNCTIONS,
  ...POSTGRES_JSON_FUNCTIONS,
  ...POSTGRES_NUMBER_FUNCTIONS,
  ...POSTGRES_OUTPUT_FUNCTIONS,
  ...POSTGRES_STRING_FUNCTIONS,
  ...POSTGRES_TIME_FUNCTIONS,
].map((definition) => ({ ...definition, name: POSTGRES_PREFIX + definition.name }))
