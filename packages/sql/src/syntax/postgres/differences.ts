/** What PostgreSQL can do and a live view cannot. The errors of `plan` and the manual's list both come from here. */
import { type Position, SqlError } from '../../errors.ts'

export const DIFFERENCES = {
  subquery: [
    'A subquery in ON, ANY, ALL or ARRAY, or one in an expression with GROUP BY, HAVING, DISTINCT ON or UNION',
    'Name it in WITH, and join that.',
  ],
  correlation: [
    'A subquery that uses the outer row other than in an equality of its WHERE',
    'Join its tables in a subquery of FROM that groups by the primary key of the outer table, and LEFT JOIN that.',
  ],
  severalRows: [
    'A subquery for one value that may have several rows',
    'Compare the whole primary key of its table. If the rows have the same value, select the MAX of it.',
  ],
  subqueryIn: [
    'NOT IN with a subquery, or IN with one outside the conditions of WHERE',
    'If neither side can be null, write NOT EXISTS or EXISTS with an equality.',
  ],
  window: [
    'A window function',
    'For the first row of each group, use DISTINCT ON. Otherwise select its inputs, and apply it in a view of the target database.',
  ],
  unordered: [
    'DISTINCT ON without a further column in ORDER BY',
    'PostgreSQL then keeps any row. Add the columns that choose one.',
  ],
  limit: ['LIMIT', 'Select all rows, and choose among them in a view of the target database.'],
  volatile: [
    'The current time, a random value or the session',
    'The result would change without any change of a row. Select the other columns, and apply it in a view of the target database.',
  ],
  wholeAggregate: [
    'An aggregate without GROUP BY',
    'It has a row even if its input has none. Group by some column, and combine the groups in a view of the target database.',
  ],
  collectingAggregate: [
    'An aggregate that collects values, such as string_agg, array_agg or json_agg',
    'Select the rows, and collect them in a view of the target database.',
  ],
  floatSum: [
    'The sum or average of floating-point numbers',
    'In PostgreSQL, it depends on the order of the rows. If an exact sum will do, cast the values, as in SUM(x::numeric(30, 10)).',
  ],
  freeDivision: [
    'Dividing a quotient, or a numeric without a declared scale',
    "PostgreSQL chooses the digits of a quotient by its operands' scales. Cast the operand to a scale that holds its values, as in x::numeric(30, 10).",
  ],
  collation: [
    'The order of strings in a collation other than C, or the order of an enum',
    'Select the rows, and order them in a view of the target database. If the order of their bytes will do, write x::text COLLATE "C".',
  ],
  letterCase: [
    'Changing the case of letters in a collation with rules of its own',
    'Select the string, and change it in a view of the target database.',
  ],
  outerAfterCross: ['A RIGHT or FULL JOIN after a comma or a CROSS JOIN', 'Put the outer join in a subquery.'],
  other: [
    'Any other function, operator, cast or type',
    'Leave it out, and compute it in a generated column of the source or in a view of the target database.',
  ],
} as const

/** `subject` names the part of the query, if the table's own words are too general. */
export function rejectDifference(
  kind: keyof typeof DIFFERENCES,
  position: Position | undefined,
  subject: string = DIFFERENCES[kind][0],
): SqlError {
  return new SqlError('unsupported', `${subject} is not supported in a live view.`, {
    position,
    hint: DIFFERENCES[kind][1],
  })
}
