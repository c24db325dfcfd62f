/** The largest statement, in UTF-16 units, after its variables are replaced. */
export const MAX_STATEMENT_LENGTH = 1024 * 1024
/** How deeply parentheses, types and subqueries may be nested. The parser is recursive. */
export const MAX_NESTING = 200
/** The largest height of an expression's tree. A chain such as `a + b + c` adds one level for each operator. */
export const MAX_EXPRESSION_HEIGHT = 500
/** The most columns of a stream, a table or a result, and the most fields of a struct. */
export const MAX_COLUMNS = 5000
export { MAX_DECIMAL_PRECISION } from '../types/decimal-math.ts'
/** The most expressions in GROUP BY, PARTITION BY or ORDER BY, and the most equalities of a join. */
export const MAX_KEY_COLUMNS = 100
