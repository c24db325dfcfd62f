/** Computes window functions over the sorted rows of one partition. */
import type { WindowCall, WindowFunction } from '../catalog/query-plan.ts'
import { compileAggregate, compileExpression, type ExpressionEnvironment } from '../expressions/compile.ts'
import type { Frame } from '../syntax/expression.ts'
import { isEqualValue } from '../types/compare.ts'
import type { Row, Value } from '../types/value.ts'

/** The rows that tie in the order. `end` is the index after the last one. */
interface Peers {
  readonly start: number
  end: number
  readonly denseRank: number
}

export interface SortedRows {
  readonly rows: readonly Row[]
  /** The peers of each row. */
  readonly peers: readonly Peers[]
}

export function sortedRowsOf(rows: readonly Row[], sortValuesOf: (row: Row) => Row): SortedRows {
  let current: Peers = { start: 0, end: 0, denseRank: 0 }
  let previous: Row | null = null
  const peers = rows.map((row, index) => {
    const values = sortValuesOf(row)
    if (!isEqualValue(values, previous)) current = { start: index, end: index, denseRank: current.denseRank + 1 }
    previous = values
    current.end++
    return current
  })
  return { rows, peers }
}

/** The compiled function returns the result of each row. */
export function compileWindowCall(
  call: WindowCall,
  environment: ExpressionEnvironment,
): (sorted: SortedRows) => Value[] {
  const { frame } = call
  if ('name' in call) {
    const operands = call.operands.map((operand) => compileExpression(operand, environment))
    return (sorted) =>
      sorted.rows.map((_, index) =>
        evaluate(call.name, frame, sorted, index, (at, row) => operands[at]!(sorted.rows[row]!)),
      )
  }
  const { init, add, result } = compileAggregate(call.aggregate, environment)
  return (sorted) => {
    let [state, from, to]: [Value, number, number] = [init(), 0, 0]
    let value: Value = null
    return sorted.rows.map((_, index) => {
      const [start, end] = boundsOf(frame, sorted, index)
      if (start === from && end === to) return value
      if (start !== from) [state, from, to] = [init(), start, start]
      for (; to < end; to++) state = add(state, sorted.rows[to]!)
      value = result(state)
      return value
    })
  }
}

function boundsOf(
  { unit, preceding, following = 0 }: Frame,
  { rows, peers }: SortedRows,
  index: number,
): [start: number, end: number] {
  const end = following === 'UNBOUNDED' ? rows.length : unit === 'RANGE' ? peers[index]!.end : index + 1 + following
  return [Math.max(0, index - (preceding ?? index)), Math.min(rows.length, end)]
}

function evaluate(
  name: WindowFunction,
  frame: Frame,
  sorted: SortedRows,
  index: number,
  operandAt: (operand: number, row: number) => Value,
): Value {
  const { length } = sorted.rows
  const { start, end, denseRank } = sorted.peers[index]!
  switch (name) {
    case 'ROW_NUMBER':
      return index + 1
    case 'RANK':
      return start + 1
    case 'DENSE_RANK':
      return denseRank
    case 'PERCENT_RANK':
      return start / Math.max(1, length - 1)
    case 'CUME_DIST':
      return end / length
    case 'NTILE': {
      // The first tiles each have one of the remaining rows.
      const count = operandAt(0, index) as number
      const [size, rest] = [Math.floor(length / count), length % count]
      return 1 + Math.floor(index < rest * (size + 1) ? index / (size + 1) : (index - rest) / size)
    }
    case 'LAG': {
      const other = index - (operandAt(1, index) as number)
      return other >= 0 && other < length ? operandAt(0, other) : operandAt(2, index)
    }
    case 'FIRST_VALUE':
      return operandAt(0, boundsOf(frame, sorted, index)[0])
    case 'LAST_VALUE':
      return operandAt(0, boundsOf(frame, sorted, index)[1] - 1)
  }
}
