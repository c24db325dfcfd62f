import { type Code, code, drawCondition } from './expressions.ts'
import { drawJoin } from './joins.ts'
import { and, type Drawing, type From, type RareShape, type Relation, readSource, selectFrom } from './relation.ts'
import * as selects from './selects.ts'

type Kind = Relation['type']
type Shape = readonly [input: Kind, draw: selects.DrawSelect]

/** The SELECTs by the kind of rows that an enclosing query gets from them. */
const SHAPES: Readonly<Record<Kind, readonly Shape[]>> = {
  STREAM: [
    ['STREAM', selects.project],
    ['STREAM', selects.partitionBy],
    ['STREAM', selects.explode],
    ['STREAM', selects.deduplicate],
    ['STREAM', selects.windowFinals],
    ['STREAM', selects.windowFinals],
    ['STREAM', (drawing, from) => selects.unite(drawing, from, drawFrom(drawing, 'STREAM', 0))],
  ],
  TABLE: [
    ['TABLE', selects.project],
    ['TABLE', selects.project],
    ['TABLE', selects.aggregate],
    ['TABLE', selects.aggregate],
    ['TABLE', selects.countByChance],
    ['TABLE', selects.rank],
    ['STREAM', selects.aggregate],
    ['STREAM', selects.aggregate],
    ['STREAM', selects.rank],
  ],
}
const UPDATES: Shape = ['STREAM', selects.windowUpdates]

/** Draws a query with up to `depth` levels of subqueries, and a replacement that differs in one filter. */
export function drawQuery(drawing: Drawing, depth: number): Relation {
  return drawSelect(drawing, [...SHAPES.STREAM, ...SHAPES.TABLE, UPDATES, UPDATES], depth, drawing.random.chance(0.5))
}

/** Draws a query that is likely to have a rare shape. */
export function drawRareQuery(drawing: Drawing, shape: RareShape): Relation | undefined {
  const { random, sources } = drawing
  const [first, second] = sources.filter(({ kind }) => kind === 'stream').map(readSource)
  const read = (relation?: Relation, isRepeated = false) =>
    relation && selectFrom(relation, drawing.nextName('R'), isRepeated)
  const readTopic = (relation?: Relation) => read(relation && { ...relation, hasTopic: !relation.isFinal })
  const select = (draw: selects.DrawSelect, from?: From) => from && draw(drawing, from, () => code``)
  const window = (from?: From) => select(random.pick([selects.windowUpdates, selects.windowFinals]), from)
  const finals = () => read(select(selects.windowFinals, read(first)))
  const outerJoin = (): From => {
    const joined = drawJoin(drawing, read(first)!, read(second)!)
    return joined?.holdsInPlace ? joined : outerJoin()
  }
  switch (shape) {
    case 'window-after-final-results':
      return window(finals())
    case 'window-on-key-of-outer-join':
      return window(outerJoin())
    case 'outer-join-returns-to-its-task':
      return select(selects.project, drawJoin(drawing, outerJoin(), read(first, true)!))
    case 'window-after-query':
      return window(readTopic(drawSelect(drawing, SHAPES.STREAM, 0)))
    case 'window-after-query-that-holds-results':
      return window(readTopic(select(selects.project, random.pick([finals, outerJoin])())))
    case 'join-with-table-of-query':
      return drawQuery(drawing, 0)
    case 'deduplication-of-old-copies':
      return select(selects.deduplicate, read(first))
  }
}

function drawSelect(drawing: Drawing, shapes: readonly Shape[], depth: number, isReplaced = false): Relation {
  const { random } = drawing
  for (;;) {
    const [kind, draw] = random.pick(shapes)
    const from = drawFrom(drawing, kind, depth)
    const replaced = isReplaced ? random.pick(['WHERE', 'WHERE', 'HAVING']) : undefined
    const readsSource = from.inputs.length === 1 && from.inputs[0]!.source !== undefined
    let change: readonly [old: string, next: string] | undefined
    const drawFilter = (clause: string, scope: From['scope']): Code => {
      const old = drawCondition(random, scope)
      if (clause !== replaced || !readsSource) return random.chance(0.3) ? old : code``
      const next = drawCondition(random, scope)
      change = [`/* old */ ${old.sql}`, next.sql]
      // A new WHERE applies to later records. A new HAVING applies to all groups, because the next round updates them.
      const isNew = `EXISTS (SELECT * FROM replacement${clause === 'WHERE' ? ' WHERE seq >= first_seq' : ''})`
      return { sql: change[0], lite: `IIF(${isNew}, ${next.lite}, ${old.lite})` }
    }
    const where = and(from.where, drawFilter('WHERE', from.scope))
    const relation = draw(drawing, { ...from, where }, (scope) => drawFilter('HAVING', scope))
    if (relation !== undefined) return { ...relation, replacement: change && relation.sql.replace(...change) }
  }
}

function drawFrom(drawing: Drawing, kind: Kind, depth: number): From {
  const { random } = drawing
  const drawSource = (wanted: string) => readSource(random.pick(drawing.sources.filter((one) => one.kind === wanted)))
  const drawInput = (chance: number): Relation => {
    if (depth === 0 || !random.chance(chance)) return drawSource(kind.toLowerCase())
    const relation = drawSelect(drawing, SHAPES[kind], depth - 1)
    return { ...relation, hasTopic: !relation.isFinal && random.chance(0.35) }
  }
  const drawLookup = (): Relation => {
    const table = drawSource('lookup')
    if (random.chance(0.7)) return table
    return { ...selects.project(drawing, selectFrom(table, drawing.nextName('R')), () => code``)!, hasTopic: true }
  }
  let from = selectFrom(drawInput(0.8), drawing.nextName('R'))
  for (let count = random.pick([0, 0, 1, 1, 2]); count > 0; count--) {
    const right = kind === 'STREAM' && random.chance(0.3) ? drawLookup() : drawInput(0.3)
    const isRepeated = from.inputs.some(({ name }) => name === right.name)
    from = drawJoin(drawing, from, selectFrom(right, drawing.nextName('R'), isRepeated)) ?? from
  }
  return from
}
