import type { FunctionCategory, FunctionDefinition } from '../definition.ts'
import { CONDITIONAL_FUNCTIONS, OTHER_FUNCTIONS } from './conditional.ts'
import { NUMERIC_AGGREGATES } from './numeric-aggregates.ts'
import { TABLE_FUNCTIONS } from './table-functions.ts'

/** All built-in functions. SHOW FUNCTIONS, DESCRIBE FUNCTION and the reference page are generated from this table. */
export const BUILT_IN_FUNCTIONS: ReadonlyMap<FunctionCategory, readonly FunctionDefinition[]> = new Map<
  FunctionCategory,
  readonly FunctionDefinition[]
>([
  ['CONDITIONAL', CONDITIONAL_FUNCTIONS],
  ['OTHER', OTHER_FUNCTIONS],
  ['AGGREGATE', NUMERIC_AGGREGATES],
  ['TABLE', TABLE_FUNCTIONS],
])
