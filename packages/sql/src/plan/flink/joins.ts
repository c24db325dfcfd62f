import { findTrustedSources } from '../../catalog/key-placement.ts'
import { listSteps, type Step, type StepOf } from '../../catalog/query-plan.ts'
import { SqlError } from '../../errors.ts'
import type { Expression } from '../../syntax/expression.ts'
import { unsupported } from '../../syntax/flink/tokens.ts'
import type { FlinkJoin } from '../../syntax/flink/tree.ts'
import type { JoinType, JoinWindow } from '../../syntax/query.ts'
import { isSameType } from '../../types/sql-type.ts'
import { canWiden, findWiderType, isNumberType } from '../../types/widening.ts'
import type { Equality } from '../clauses/join-condition.ts'
import { planJoin } from '../clauses/joins.ts'
import { splitConjunction } from '../columns.ts'
import { storeTable } from '../inputs.ts'
import type { Planning } from '../planning.ts'
import { referenceTo } from '../relation.ts'
import { isKeyColumn } from '../repartition.ts'
import { compare, plainCast } from './casts.ts'
import { Lowering, matchName } from './lowering.ts'
import { planRegularJoin } from './regular-join.ts'
import {
  AS_STREAM,
  afterStamp,
  allOf,
  bindOver,
  type EventTime,
  type FlinkColumn,
  filterRows,
  findColumn,
  findSide,
  findWindow,
  isKeyedTable,
  planTiming,
  type Rows,
  requireEventTime,
  requireStream,
  stampRows,
  traitsOf,
} from './rows.ts'
import { readTtlMs } from './state-ttl.ts'
import { type Conjunct, findTimeBounds } from './time-bounds.ts'

/** An equality between the two sides, with the condition that it came from. */
type Pair = Equality & { readonly conjunct: Conjunct }

/** Plans one join of a FROM clause. The conditions of WHERE can provide its equalities and its bounds on time. */
export function planFlinkJoin(
  join: FlinkJoin,
  left: Rows,
  right: Rows,
  where: readonly Expression[],
  isPaddedLater: boolean,
  planning: Planning,
): Rows {
  const rows = new JoinPlanner(join, left, right, where, planning).plan(isPaddedLater)
  if (join.using.length === 0) return rows
  if (join.type === 'RIGHT' || join.type === 'FULL')
    throw unsupported(`USING is not supported in a ${join.type} JOIN.`, join.position, 'Write ON.')
  const isShared = ({ name }: FlinkColumn) => join.using.some((one) => matchName(one, [name]) === name)
  const columns = rows.columns.map((column, index) =>
    index >= left.columns.length && isShared(column) ? { ...column, isHidden: true } : column,
  )
  return { ...rows, columns: [...columns.filter(isShared), ...columns.filter((column) => !isShared(column))] }
}

/** Splits a condition at AND, and each BETWEEN into its two comparisons. */
export function splitCondition(node: Expression | undefined): Expression[] {
  return (node ? splitConjunction(node) : []).flatMap((part) =>
    part.kind === 'between' ? [compare(part.operand, '>=', part.low), compare(part.operand, '<=', part.high)] : [part],
  )
}

class JoinPlanner {
  readonly #join: FlinkJoin
  readonly #left: Rows
  readonly #right: Rows
  readonly #planning: Planning
  readonly #lowering: Lowering
  readonly #on: readonly Conjunct[]
  /** The conditions of WHERE that use no later source. They are applied again after all joins. */
  readonly #where: readonly Conjunct[]

  constructor(join: FlinkJoin, left: Rows, right: Rows, where: readonly Expression[], planning: Planning) {
    this.#join = join
    this.#left = left
    this.#right = right
    this.#planning = planning
    this.#lowering = new Lowering([...left.columns, ...right.columns], planning)
    const toConjunct = (written: Expression) => ({ written, lowered: this.#lowering.lower(written) })
    const using = join.using.map((name) => {
      const [a, b] = [left, right].map(({ columns }) =>
        new Lowering(columns, planning).lower({ kind: 'column', name, position: join.position }),
      )
      return compare(a!, '=', b!)
    })
    this.#on = [...using, ...splitCondition(join.on)].map(toConjunct)
    this.#where = where.flatMap((written) => {
      try {
        return toConjunct(written)
      } catch (error) {
        if (error instanceof SqlError && /^unknown-(source|column|field)$/.test(error.code)) return []
        throw error
      }
    })
  }

  /** If a later join pads the rows that this one does not produce, WHERE cannot remove any of them early. */
  plan(isPaddedLater: boolean): Rows {
    const { asOf, type } = this.#join
    const [left, right] = [this.#left, this.#right]
    const conjuncts = type === 'INNER' ? [...this.#on, ...this.#where] : this.#on
    if (asOf !== undefined) return this.#lookUp(this.#lowering.lower(asOf), conjuncts)
    let rows: Rows | undefined
    if (left.type === 'STREAM' && right.type === 'STREAM')
      // A bound in WHERE rejects the unmatched rows of an outer join.
      rows = this.#joinStreams(type, conjuncts) ?? this.#joinStreams('INNER', [...this.#on, ...this.#where])
    else if (this.#fitsKeys(conjuncts)) rows = this.#joinByKey(conjuncts)
    const [on, where] = [this.#on, isPaddedLater ? [] : this.#where].map((all) => all.map(({ lowered }) => lowered))
    return rows ?? planRegularJoin(type, [left, right], on!, where!, this.#planning)
  }

  /**
   * Returns whether the joins of tables that both dialects share can do the work. They are preferred, because their
   * results keep a key that a target or a lookup can use, but their state cannot expire.
   */
  #fitsKeys(conjuncts: readonly Conjunct[]): boolean {
    const [left, right, planning] = [this.#left, this.#right, this.#planning]
    // A live view gives its result a key in any case, so one kind of join serves all of its queries.
    if (planning.context.isLowered) return false
    if (!isKeyedTable(left) || !isKeyedTable(right) || readTtlMs(planning.context) !== undefined) return false
    try {
      const draft = new JoinPlanner(this.#join, left, right, [], planning.draft())
      return draft.#joinByKey([...draft.#on, ...conjuncts]) !== undefined
    } catch (error) {
      if (error instanceof SqlError && error.code.startsWith('invalid-join')) return false
      throw error
    }
  }

  #joinByKey(conjuncts: readonly Conjunct[]): Rows | undefined {
    return this.#joinTables(conjuncts) ?? this.#joinSwapped(conjuncts)
  }

  #sideOf(node: Expression): Rows | undefined {
    return findSide([this.#left, this.#right], node)
  }

  #pairs(conjuncts: readonly Conjunct[]): Pair[] {
    return conjuncts.flatMap((conjunct) => {
      const { lowered } = conjunct
      const operands = lowered.kind === 'comparison' && lowered.operator === '=' ? [lowered.left, lowered.right] : []
      const [left, right] = [this.#left, this.#right].map((side) => operands.find((one) => this.#sideOf(one) === side))
      return left && right ? { left, right, conjunct } : []
    })
  }

  /** Returns one equality for each key column of the right table, or undefined if one is missing. */
  #keyPairs(conjuncts: readonly Conjunct[]): Pair[] | undefined {
    const pairs = this.#pairs(conjuncts)
    const found = this.#right.key.flatMap((column) => pairs.find(({ right }) => isKeyColumn(column, right)) ?? [])
    return found.length > 0 && found.length === this.#right.key.length ? found : undefined
  }

  /** Gives two numbers one type. The key of a table keeps its own, so the other side must fit in it. */
  #unify({ left, right }: Equality): Equality {
    const [a, b] = [this.#lowering.typeOf(left)!, this.#lowering.typeOf(right)!]
    if (isSameType(a, b) || !isNumberType(a) || !isNumberType(b)) return { left, right }
    if (this.#right.type === 'TABLE') return { left: canWiden(a, b) ? plainCast(left, b) : left, right }
    const type = findWiderType(a, b)!
    return { left: plainCast(left, type), right: plainCast(right, type) }
  }

  #rest(used: readonly Conjunct[]): Expression[] {
    return this.#on.filter((one) => !used.includes(one)).map(({ lowered }) => lowered)
  }

  /** Calls the planner that both dialects share. */
  #planShared(
    type: JoinType,
    [left, right]: readonly [Rows, Rows],
    pairs: readonly Equality[],
    rest: readonly Expression[],
    within?: JoinWindow,
  ): Rows {
    const { position } = this.#join
    const equalities = pairs.map((pair) => this.#unify(pair)).map((pair) => compare(pair.left, '=', pair.right))
    // The condition is wrapped, so that it is not split again.
    const others = (rest.length > 0 ? [allOf(rest)!] : []).map(
      (all): Expression => ({
        kind: 'comparison',
        operator: 'IS NOT DISTINCT FROM',
        left: all,
        right: { kind: 'boolean', value: true },
      }),
    )
    const on = allOf([...equalities, ...others]) ?? { kind: 'boolean', value: true, position }
    const { copartitioned } = this.#planning
    const countBefore = copartitioned.length
    const joined = planJoin({ position, type, within, on }, left, right, [], this.#planning)
    // A side that is repartitioned, as a stream always is, gets as many partitions as the other.
    if (left.type === 'STREAM' || findTrustedSources(joined.step).size === 0) copartitioned.length = countBefore
    const columns = joined.columns.filter(({ source }) => source !== undefined)
    return { ...joined, columns, ...(left.type === 'STREAM' && AS_STREAM) }
  }

  #joinTables(conjuncts: readonly Conjunct[]): Rows | undefined {
    const { type } = this.#join
    const pairs = this.#keyPairs(conjuncts)
    if (pairs === undefined) return undefined
    const rest = this.#rest(pairs.map(({ conjunct }) => conjunct))
    const mayHaveNullKey = [this.#left, this.#right].every(({ step }) =>
      listSteps(step).some((one) => 'keepsNulls' in one),
    )
    if (type === 'FULL' && mayHaveNullKey) return undefined
    const { key } = this.#left
    const isKeyed = key.length === pairs.length && key.every((column, index) => isKeyColumn(column, pairs[index]!.left))
    // A join on a foreign key reads the rows of both sides from stores.
    const store = (rows: Rows): Rows =>
      isKeyed || rows.step.kind === 'toTable'
        ? rows
        : { ...rows, step: storeTable(rows, { kind: 'toStream', input: rows.step }, rows.width, this.#planning) }
    const joined = this.#planShared(type, [store(this.#left), store(this.#right)], pairs, rest)
    return mayHaveNullKey ? { ...joined, step: changeJoin(joined.step, { hasPartialKeys: true }) } : joined
  }

  /** Joins tables of which only the left one is matched by its key. */
  #joinSwapped(conjuncts: readonly Conjunct[]): Rows | undefined {
    const { type } = this.#join
    if (type !== 'INNER' && type !== 'RIGHT') return undefined
    const swapped = new JoinPlanner(
      { ...this.#join, type: type === 'RIGHT' ? 'LEFT' : type },
      this.#right,
      this.#left,
      [],
      this.#planning,
    )
    const rows = swapped.#joinTables([...swapped.#on, ...conjuncts])
    const count = this.#right.columns.length
    return rows && { ...rows, columns: [...rows.columns.slice(count), ...rows.columns.slice(0, count)] }
  }

  #joinStreams(type: JoinType, conjuncts: readonly Conjunct[]): Rows | undefined {
    const pairs = this.#pairs(conjuncts)
    let [left, right] = [this.#left, this.#right]
    const windows = [
      findWindow(
        left,
        pairs.map((pair) => pair.left),
      ),
      findWindow(
        right,
        pairs.map((pair) => pair.right),
      ),
    ]
    const sidesOf = (pair: Pair) =>
      [traitsOf(left, pair.left), traitsOf(right, pair.right)].map(({ bound }) => bound?.side).join()
    const isWindowJoin =
      windows.every((one) => one?.spanMs !== undefined) && pairs.some((pair) => sidesOf(pair) === 'end,end')
    const bounds = isWindowJoin ? undefined : findTimeBounds(conjuncts, left, right, this.#lowering.lower)
    let within: JoinWindow & { readonly graceMs: number }
    if (isWindowJoin) {
      const [a, b] = [windows[0]!, windows[1]!]
      within = { beforeMs: b.spanMs!, afterMs: a.spanMs!, graceMs: Math.max(a.window.delayMs, b.window.delayMs) }
    } else if (bounds === undefined) return undefined
    else {
      if (bounds.minMs > bounds.maxMs)
        throw new SqlError('invalid-join-condition', 'No two times fit the bounds of this join.', this.#join)
      const stamp = (rows: Rows, column: FlinkColumn): [Rows, Required<EventTime>] => {
        const { delayMs, stampOffsetMs } = requireEventTime(
          rows,
          { ...referenceTo(column), position: this.#join.position },
          'A join with bounds on time',
        )
        return [
          stampOffsetMs === undefined ? stampRows(rows, column, this.#planning) : rows,
          { delayMs, stampOffsetMs: stampOffsetMs ?? 0 },
        ]
      }
      const [[stampedLeft, a], [stampedRight, b]] = [stamp(left, bounds.left), stamp(right, bounds.right)]
      const shiftMs = a.stampOffsetMs! - b.stampOffsetMs!
      ;[left, right] = [stampedLeft, stampedRight]
      within = {
        beforeMs: 0 - (bounds.minMs + shiftMs),
        afterMs: bounds.maxMs + shiftMs,
        graceMs: Math.max(a.delayMs, b.delayMs),
      }
    }
    // A condition on the side that an outer join does not preserve is a filter of that side.
    const rest = this.#rest([...pairs.map(({ conjunct }) => conjunct), ...(bounds?.conjuncts ?? [])])
    const optional = type === 'LEFT' ? this.#right : type === 'RIGHT' ? this.#left : undefined
    const filters = rest.filter((node) => optional !== undefined && this.#sideOf(node) === optional)
    if (type === 'LEFT') right = filterRows(right, 'ON', allOf(filters), this.#planning)
    else left = filterRows(left, 'ON', allOf(filters), this.#planning)
    const joined = this.#planShared(
      type,
      [left, right],
      pairs,
      rest.filter((node) => !filters.includes(node)),
      within,
    )
    return { ...joined, columns: afterStreamJoin(joined.columns, left.columns.length, type, within, isWindowJoin) }
  }

  #lookUp(time: Expression, conjuncts: readonly Conjunct[]): Rows {
    const { type, position } = this.#join
    const [left, right, planning] = [this.#left, this.#right, this.#planning]
    requireStream(left, 'FOR SYSTEM_TIME AS OF', position)
    const pairs = right.type === 'TABLE' ? this.#keyPairs(conjuncts) : undefined
    if (pairs === undefined || type === 'RIGHT' || type === 'FULL') {
      const problem = 'FOR SYSTEM_TIME AS OF needs an INNER or LEFT JOIN on the whole PRIMARY KEY of the right table.'
      throw new SqlError('invalid-join', problem, {
        position,
        hint: "Declare that table with the connector 'upsert-kafka'.",
      })
    }
    const rest = this.#rest(pairs.map(({ conjunct }) => conjunct))
    const plain = {
      ...right,
      columns: right.columns.map((column) => ({ ...column, time: undefined, bound: undefined })),
    }
    if (traitsOf({ columns: [...left.columns, ...right.columns] }, time).time === 'proctime') {
      const joined = this.#planShared(type, [left, plain], pairs, rest)
      return { ...joined, step: changeJoin(joined.step, { isLookup: true, historyUntilMs: undefined }) }
    }
    if (right.versions === undefined) {
      const hint =
        'Declare it with PRIMARY KEY and WATERMARK FOR, or join its current rows with FOR SYSTEM_TIME AS OF PROCTIME().'
      throw new SqlError('invalid-join', 'The right side of this join has no versions.', { position, hint })
    }
    const { graceMs, time: bound } = planTiming(left, time, 'FOR SYSTEM_TIME AS OF', planning)
    const equalities = pairs.map((pair) => this.#unify(pair))
    const foreignKey = bindOver(
      left,
      equalities.map((pair) => pair.left),
      planning,
    )
    if (foreignKey.some((key, index) => !isSameType(key.type, right.key[index]!.type)))
      throw new SqlError('invalid-join-condition', 'The join compares the key of its table with another type.', {
        position,
        hint: 'Use CAST.',
      })
    const columns = [
      ...afterStamp(left.columns, findColumn(left, time)),
      ...plain.columns.map((column) => ({ ...column, index: column.index < 0 ? -1 : column.index + left.width })),
    ]
    const step: Step = {
      kind: 'join',
      name: planning.nameStep('Join'),
      type,
      left: left.step,
      right: right.versions.step,
      leftWidth: left.width,
      rightWidth: right.width,
      key: {},
      keyWidth: 0,
      foreignKey,
      asOf: { time: bound, graceMs: Math.max(graceMs, right.versions.delayMs) },
      condition: type === 'LEFT' && rest.length > 0 ? bindOver({ columns }, [allOf(rest)!], planning)[0] : undefined,
    }
    const joined = { ...left, step, columns, width: left.width + right.width }
    return type === 'INNER' ? filterRows(joined, 'ON', allOf(rest), planning) : joined
  }
}

function changeJoin(step: Step, fields: Partial<StepOf<'join'>>): Step {
  if (step.kind === 'filter') return { ...step, input: changeJoin(step.input, fields) }
  return { ...(step as StepOf<'join'>), ...fields }
}

/** A result has the later of two timestamps, so its times can be further behind. Those of a missing side are null. */
function afterStreamJoin(
  columns: readonly FlinkColumn[],
  leftCount: number,
  type: JoinType,
  within: JoinWindow & { readonly graceMs: number },
  isWindowJoin: boolean,
): FlinkColumn[] {
  const spanMs = Math.max(within.beforeMs, within.afterMs)
  const delayMs = within.graceMs + spanMs
  const windows = new Map(
    columns.map(({ bound }) => [bound?.window, { ...bound?.window, delayMs: isWindowJoin ? within.graceMs : delayMs }]),
  )
  return columns.map((column, index) => {
    const { time, bound } = column
    if (type === 'FULL' || type === (index < leftCount ? 'RIGHT' : 'LEFT'))
      return { ...column, time: undefined, bound: undefined }
    return {
      ...column,
      time: typeof time === 'object' ? { delayMs: Math.max(time.delayMs + spanMs, delayMs) } : time,
      bound: bound && { ...bound, window: windows.get(bound.window)!, spanMs: isWindowJoin ? spanMs : undefined },
    }
  })
}
