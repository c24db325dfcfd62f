import { formatType, quoteName } from '../types/sql-type.ts'
import type { Expression, Over } from './expression.ts'

const formatted = new WeakMap<Expression, string>()

/** Formats an expression as SQL. Two expressions have the same text if they differ only in spacing and parentheses. */
export function formatExpression(node: Expression): string {
  let text = formatted.get(node)
  if (text === undefined) {
    text = format(node)
    formatted.set(node, text)
  }
  return text
}

/** Formats a name for a message or a statement, in backticks only if it needs them to keep its spelling. */
export function formatName(name: string): string {
  return /^[A-Z_][A-Z0-9_]*$/.test(name) ? name : quoteName(name)
}

export function quoteString(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

function format(node: Expression): string {
  const list = (nodes: readonly Expression[]) => nodes.map(formatExpression).join(', ')
  switch (node.kind) {
    case 'null':
      return 'NULL'
    case 'boolean':
      return node.value ? 'TRUE' : 'FALSE'
    case 'string':
      return quoteString(node.value)
    case 'number':
      return node.text
    case 'unit':
      return node.unit
    case 'column':
      return node.source === undefined ? formatName(node.name) : `${formatName(node.source)}.${formatName(node.name)}`
    case 'variable':
      return formatName(node.name)
    case 'field':
      return `${formatOperand(node.base)}->${formatName(node.name)}`
    case 'subscript':
      return `${formatOperand(node.base)}[${formatExpression(node.index)}]`
    case 'sign':
      return `${node.operator}(${formatExpression(node.operand)})`
    case 'arithmetic':
    case 'comparison':
      return `${formatOperand(node.left)} ${node.operator} ${formatOperand(node.right)}`
    case 'not':
      return `NOT ${formatOperand(node.operand)}`
    case 'logical':
      return node.operands.map(formatOperand).join(` ${node.operator} `)
    case 'isNull':
      return `${formatOperand(node.operand)} IS NULL`
    case 'between':
      return `${formatOperand(node.operand)} BETWEEN ${formatOperand(node.low)} AND ${formatOperand(node.high)}`
    case 'in':
      return `${formatOperand(node.operand)} IN (${list(node.list)})`
    case 'like': {
      const suffix = node.escape === undefined ? '' : ` ESCAPE ${quoteString(node.escape)}`
      return `${formatOperand(node.operand)} LIKE ${formatOperand(node.pattern)}${suffix}`
    }
    case 'case': {
      const parts = node.branches.map(
        ({ when, result }) => `WHEN ${formatExpression(when)} THEN ${formatExpression(result)}`,
      )
      if (node.otherwise !== undefined) parts.push(`ELSE ${formatExpression(node.otherwise)}`)
      return `CASE ${parts.join(' ')} END`
    }
    case 'cast':
      return `CAST(${formatExpression(node.operand)} AS ${formatType(node.type)})`
    case 'array':
      return `ARRAY[${list(node.elements)}]`
    case 'map':
      return `MAP(${node.entries.map(({ key, value }) => `${formatExpression(key)} := ${formatExpression(value)}`).join(', ')})`
    case 'struct':
      return `STRUCT(${node.fields.map(({ name, value }) => `${formatName(name)} := ${formatExpression(value)}`).join(', ')})`
    case 'call':
      return [
        `${formatName(node.name)}(${node.isDistinct ? 'DISTINCT ' : ''}${list(node.arguments)})`,
        node.filter ? ` FILTER (WHERE ${formatExpression(node.filter)})` : '',
        node.over ? ` OVER (${formatOver(node.over)})` : '',
      ].join('')
    case 'lambda':
      return `(${node.parameters.map(formatName).join(', ')}) => ${formatExpression(node.body)}`
  }
}

export function formatOver({ partitionBy, orderBy, frame }: Over): string {
  const order = orderBy.map(
    ({ expression, isDescending, isNullFirst, locale }) =>
      `${formatExpression(expression)}${locale ? ` COLLATE ${locale}` : ''}${isDescending ? ' DESC' : ''} NULLS ${isNullFirst ? 'FIRST' : 'LAST'}`,
  )
  const partition = partitionBy.length === 0 ? '' : `PARTITION BY ${partitionBy.map(formatExpression).join(', ')} `
  const end = frame.following === undefined ? '' : ` AND ${frame.following} FOLLOWING`
  return `${partition}ORDER BY ${order.join(', ')} ${frame.unit} ${frame.preceding ?? 'UNBOUNDED'} PRECEDING${end}`
}

const OPERATOR_KINDS = new Set([
  'sign',
  'arithmetic',
  'comparison',
  'not',
  'logical',
  'isNull',
  'between',
  'in',
  'like',
])

function formatOperand(node: Expression): string {
  return OPERATOR_KINDS.has(node.kind) ? `(${formatExpression(node)})` : formatExpression(node)
}
