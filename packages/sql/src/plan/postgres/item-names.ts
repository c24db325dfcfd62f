import type { Expression } from '../../syntax/expression.ts'
import { isSubquery } from '../../syntax/postgres/parse-expression.ts'

export const UNNAMED = '?column?'

export function nameOfItem({
  alias,
  expression,
}: {
  readonly alias?: string | undefined
  readonly expression: Expression
}): string {
  return alias ?? nameOf(expression) ?? UNNAMED
}

/** Returns the name that PostgreSQL gives a column without an alias. */
function nameOf(node: Expression): string | undefined {
  if (node.kind === 'column') return node.name
  if (node.kind === 'array') return 'array'
  if (node.kind === 'subscript') return nameOf(node.base)
  if (node.kind === 'case') return (node.otherwise && nameOf(node.otherwise)) ?? 'case'
  if (node.kind !== 'call') return undefined
  if (isSubquery(node)) {
    const item = node.query.selects[0].items[0]!
    if (node.name !== 'SELECT') return node.name === 'ANY' ? undefined : node.name.toLowerCase()
    return item.kind === 'expression' ? (item.alias ?? nameOf(item.expression)) : undefined
  }
  if (node.name === '::' || node.name === 'COLLATE') return nameOf(node.arguments[0]!)
  return node.name === 'AT TIME ZONE' ? 'timezone' : /^[a-z]/.test(node.name) ? node.name : undefined
}
