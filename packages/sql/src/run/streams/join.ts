import { JoinWindows, KStream } from '@ottla/streams'
import type { StepOf } from '../../catalog/query-plan.ts'
import { compilePredicate, compileProjection } from '../../expressions/compile.ts'
import type { JoinWindow } from '../../syntax/query.ts'
import type { Row, Value } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import { createKeySerde, keyColumnsOf, type RecordKey } from '../record-key.ts'
import { rowSerde } from '../row-encoding.ts'
import type { RowStream, RowTable } from './flow.ts'

type Joiner = (left: Row | null, right: Row | null, key: RecordKey) => Row

export function buildJoin(
  step: StepOf<'join'>,
  left: RowStream | RowTable,
  right: RowStream | RowTable,
  environment: RunEnvironment,
): RowStream | RowTable {
  const { type, name } = step
  const join = compileJoiner(step, environment)
  const flipped: Joiner = (rightRow, leftRow, key) => join(leftRow, rightRow, key)
  const key = createKeySerde(step.key)
  if (left instanceof KStream) {
    const rows = left.filter((row): row is Row => row !== null)
    if (!(right instanceof KStream))
      return (type === 'LEFT' ? rows.leftJoin(right, join, { name }) : rows.join(right, join, { name })) as RowStream
    const others = right.filter((row): row is Row => row !== null)
    const windows = toJoinWindows(step.within!)
    const options = { name, store: name, key, value: rowSerde, otherValue: rowSerde }
    if (type === 'RIGHT')
      return others.leftJoin(
        rows,
        flipped,
        windows.before(windows.afterMs).after(windows.beforeMs),
        options,
      ) as RowStream
    if (type === 'FULL') return rows.outerJoin(others, join, windows, options) as RowStream
    return (
      type === 'LEFT' ? rows.leftJoin(others, join, windows, options) : rows.join(others, join, windows, options)
    ) as RowStream
  }
  const table = right as RowTable
  if (step.foreignKey !== undefined) {
    const project = compileProjection(step.foreignKey, environment)
    const foreignKeyOf = (row: Row): RecordKey => {
      const columns = project(row)
      return columns.includes(null) ? null : columns
    }
    // The result is stored, so that a later filter knows which rows it has let through.
    const options = { name, store: `${name}-result`, key, value: rowSerde }
    return type === 'LEFT'
      ? left.leftJoinByForeignKey(table, foreignKeyOf, join, options)
      : left.joinByForeignKey(table, foreignKeyOf, join, options)
  }
  if (type === 'RIGHT') return table.leftJoin(left, flipped, { name })
  if (type === 'FULL') return left.outerJoin(table, join, { name })
  return type === 'LEFT'
    ? left.leftJoin(table, join, { name })
    : left.join(table, join, { name, sendsAllDeletes: true })
}

function toJoinWindows({ beforeMs, afterMs, graceMs }: JoinWindow): JoinWindows {
  const windows =
    graceMs === undefined ? JoinWindows.of(beforeMs) : JoinWindows.ofTimeDifferenceAndGrace(beforeMs, graceMs)
  return windows.after(afterMs)
}

function compileJoiner(
  { leftWidth, rightWidth, keyWidth, condition }: StepOf<'join'>,
  environment: RunEnvironment,
): Joiner {
  const concatenate: Joiner = (left, right, key) => {
    const row: Value[] = new Array(leftWidth + rightWidth)
    for (let index = 0; index < leftWidth; index++) row[index] = left === null ? null : (left[index] as Value)
    for (let index = 0; index < rightWidth; index++)
      row[leftWidth + index] = right === null ? null : (right[index] as Value)
    for (let index = 0; index < keyWidth; index++) row.push(keyColumnsOf(key)?.[index] ?? null)
    return row
  }
  if (condition === undefined) return concatenate
  const matches = compilePredicate(condition, environment)
  return (left, right, key) => {
    const row = concatenate(left, right, key)
    return right === null || matches(row) ? row : concatenate(left, null, key)
  }
}
