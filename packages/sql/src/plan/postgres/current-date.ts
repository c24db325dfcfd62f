/** A view has the current date, as a table whose one row changes at midnight. It has no time of day. */
import { callOf, type Expression } from '../../syntax/expression.ts'
import type { Call } from '../calls.ts'

const DATE_FIELDS = /^(year|isoyear|quarter|month|week|day|doy|dow|isodow)s?$/i

function textOf(node: Expression | undefined): string {
  return node?.kind === 'call' && node.name === '::'
    ? textOf(node.arguments[0])
    : node?.kind === 'string'
      ? node.value
      : ''
}

/** Replaces `now()` in a call whose result is the same all day long. */
export function withDateForNow(call: Call): Call {
  const [first, second] = call.arguments
  const index = ['date_trunc', 'date_part', 'extract'].includes(call.name)
    ? DATE_FIELDS.test(textOf(first))
      ? 1
      : -1
    : call.name === 'date' || (call.name === '::' && textOf(second) === 'date')
      ? 0
      : -1
  const operand = call.arguments[index]
  if (operand?.kind !== 'call' || operand.name !== 'now') return call
  return { ...call, arguments: call.arguments.with(index, { ...callOf('current_date'), position: operand.position }) }
}
