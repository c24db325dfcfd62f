import type { FunctionCategory, FunctionDefinition } from '../definition.ts'
import { ARRAY_FUNCTIONS } from './arrays.ts'
import { COLLECTING_AGGREGATES } from './collecting-aggregates.ts'
import { CONDITIONAL_FUNCTIONS, OTHER_FUNCTIONS } from './conditional.ts'
import { ENCODING_FUNCTIONS } from './encodings.ts'
import { JSON_FUNCTIONS } from './json.ts'
import { LAMBDA_FUNCTIONS } from './lambdas.ts'
import { MAP_FUNCTIONS } from './maps.ts'
import { MATH_FUNCTIONS } from './math.ts'
import { NUMERIC_AGGREGATES } from './numeric-aggregates.ts'
import { REGEX_FUNCTIONS } from './regular-expressions.ts'
import { STRING_FUNCTIONS } from './strings.ts'
import { TABLE_FUNCTIONS } from './table-functions.ts'
import { TIME_FUNCTIONS } from './times.ts'
import { URL_FUNCTIONS } from './urls.ts'

/** All built-in functions. SHOW FUNCTIONS, DESCRIBE FUNCTION and the reference page are generated from this table. */
export const BUILT_IN_FUNCTIONS: ReadonlyMap<FunctionCategory, readonly FunctionDefinition[]> = new Map<
  FunctionCategory,
  readonly FunctionDefinition[]
>([
  ['MATHEMATICAL', MATH_FUNCTIONS],
  ['STRING', [...STRING_FUNCTIONS, ...ENCODING_FUNCTIONS]],
  ['REGULAR EXPRESSION', REGEX_FUNCTIONS],
  ['CONDITIONAL', CONDITIONAL_FUNCTIONS],
  ['ARRAY', ARRAY_FUNCTIONS],
  ['MAP', MAP_FUNCTIONS],
  ['LAMBDA', LAMBDA_FUNCTIONS],
  ['JSON', JSON_FUNCTIONS],
  ['URL', URL_FUNCTIONS],
  ['DATE / TIME', TIME_FUNCTIONS],
  ['OTHER', OTHER_FUNCTIONS],
  ['AGGREGATE', [...NUMERIC_AGGREGATES, ...COLLECTING_AGGREGATES]],
  ['TABLE', TABLE_FUNCTIONS],
])
