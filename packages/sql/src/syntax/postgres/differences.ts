/** What PostgreSQL can do and a live view cannot. The errors of `plan` and the manual's list both come from here. */
import { type Position, SqlError } from '../../errors.ts'

export const DIFFERENCES = {
  subquery: [
    'A subquery in ON that uses the joined table, or one that is compared with an aggregate by IN, ANY or ALL',
    'Compute the rest in a subquery of FROM, and use this one in the SELECT or WHERE around that.',
  ],
  correlation: [
    'A column of the outer row in a UNION or a FROM of a subquery, or two subqueries deep',
    'Select the columns that it is compared with, and compare them in the WHERE of the subquery that is directly in the outer query.',
  ],
  arraySubquery: [
    'ARRAY of a subquery with GROUP BY, LIMIT or UNION',
    'Name the subquery in WITH, and select array_agg from that.',
  ],
  row: [
    'A row of several values',
    'Compare each value by itself, and join the comparisons with AND. For IN with a subquery, write EXISTS.',
  ],
  wholeRow: [
    'A whole row outside count and the functions that build JSON, or one without a primary key that an outer join may lack',
    'Name its columns.',
  ],
  frame: [
    'A frame with GROUPS, EXCLUDE or an offset in RANGE, one that lacks the current row, or one that is unbounded only at its end',
    'Write the whole window with ROWS, or compute the value in a subquery that compares its rows with the outer one.',
  ],
  unordered: [
    'Relying on the ORDER BY of a subquery in FROM',
    'A view keeps no order. Repeat that ORDER BY in the aggregate, the window or the query that needs it.',
  ],
  recursion: [
    'WITH RECURSIVE',
    'If the depth has a bound, join the table once for each level, and combine the levels with UNION ALL.',
  ],
  fromFunction: [
    'A function in FROM, such as unnest or generate_series',
    'If it is your own function in SQL, write its query as a subquery. If its rows never change, store them in a table, and join that. To search an array, write x = ANY (array).',
  ],
  nestedJoin: [
    'A join in parentheses, other than one without an alias at the start of FROM',
    'Write it as a subquery that selects the columns that are used.',
  ],
  volatile: [
    'The current time of day, or a random value',
    'The result would change all the time, without any change of a row. Select the other columns, and apply it in a view of the target database, where an integer is a bigint. If whole days will do, use CURRENT_DATE.',
  ],
  session: [
    'A value of the session, such as current_user or current_setting',
    'A view has the same rows for all readers. Select the other columns, and apply it in a view of the target database.',
  ],
  unknownFunction: [
    'Any other function',
    'If it is your own function in SQL, write its body in its place. Otherwise leave it out, and compute it in a generated column of the source or in a view of the target database.',
  ],
  collation: [
    "The order of strings in a collation other than C or the database's ICU locale",
    'Select the rows, and order them in a view of the target database. If the order of their bytes will do, write x::text COLLATE "C".',
  ],
  equality: [
    'Comparing or grouping a type that is only passed on',
    'Group by the primary key of its table, which lets you select it. If equal text will do, cast it to text.',
  ],
  padding: ['Mixing character(n) with another type of string', 'Cast it to text, which removes the spaces at its end.'],
  letterCase: [
    'Changing the case of letters in a collation with rules of its own',
    'Select the string, and change it in a view of the target database.',
  ],
  outerAfterCross: ['A RIGHT or FULL JOIN after a comma or a CROSS JOIN', 'Put the outer join in a subquery.'],
  other: [
    'Any other operator, cast or type',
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

/** The forms for which PostgreSQL can have several results, or none. `plan` warns of each. */
export const CAVEATS = {
  zeroDivisor: [
    'If this divisor is zero, the whole query fails in PostgreSQL, but the view has a null.',
    'NULLIF(x, 0) gives both a null.',
  ],
  severalRows: [
    'If this subquery has several rows, the whole query fails in PostgreSQL, but the view has a null.',
    'Comparing the whole primary key of its table rules that out.',
  ],
  ties: [
    'If rows tie in this order, PostgreSQL takes them in any order, and the view may take another one.',
    'End the ORDER BY with a key.',
  ],
  unorderedValues: [
    'PostgreSQL takes these rows in any order, and the view may take another one.',
    'Add an ORDER BY that ends with a key.',
  ],
  distinctValues: [
    "The view has PostgreSQL's distinct values, but may have them in another order.",
    'For the same order in both, collect text, and write x COLLATE "C".',
  ],
  sourceView: [
    'The live view has the current query of this view, and does not follow a change of it.',
    'Run apply after such a change.',
  ],
  floatSum: [
    "PostgreSQL rounds a sum of floats after each row, so its last digits depend on the rows' order. The view rounds the exact sum once.",
    'For the same digits in both, cast the values, as in SUM(x::numeric(30, 10)).',
  ],
  freeDivision: [
    'The view does not know the zeros at the end of a quotient, or of a numeric without a declared scale. If these are divided, PostgreSQL can have more digits than the view, which has at least 16.',
    'For the same digits in both, cast the operand, as in x::numeric(30, 10).',
  ],
  zeros: [
    'The view writes this numeric without zeros at its end, of which PostgreSQL can have some.',
    'For the same text in both, round it, as in round(x, 2).',
  ],
} as const

export function describeCaveat(kind: keyof typeof CAVEATS, position: Position | undefined): SqlError {
  return new SqlError('unsupported', CAVEATS[kind][0], { position, hint: CAVEATS[kind][1] })
}
