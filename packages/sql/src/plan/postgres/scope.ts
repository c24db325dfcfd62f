/** The relations of one FROM clause: their names, and which columns tell their rows apart. */
import { type Position, SqlError, suggestName } from '../../errors.ts'
import type { Expression, ExpressionOf } from '../../syntax/expression.ts'
import type { JoinType } from '../../syntax/query.ts'
import type { PostgresType } from '../../types/postgres-type.ts'
import { findColumns, splitConjunction } from '../columns.ts'
import type { Typed } from './typed.ts'

/** A table or a subquery. The engine's query knows its columns as `c0`, `c1` and so on. */
export interface Relation {
  readonly names: readonly string[]
  /** Throws for a column that a view cannot read. */
  typeAt(index: number): PostgresType
  /** Returns true only if no two rows are equal in these columns. */
  isUnique(indexes: ReadonlySet<number>): boolean
  readonly isTable: boolean
}

interface Member {
  readonly alias: string | undefined
  /** Its alias in the engine's query. */
  readonly id: string
  readonly relation: Relation
  joinType: JoinType
  on: Expression | undefined
}

interface Visible {
  readonly member: Member
  readonly index: number
  readonly name: string
}

export const columnName = (index: number) => `c${index}`
const idOf = ({ source, name }: ExpressionOf<'column'>) => `${source}.${name}`

export class FromScope {
  readonly #members: Member[] = []
  /** The columns that `*` and a name without a table mean. */
  #visible: Visible[] = []
  /** The joins that stand for subqueries in expressions, with the columns that choose their rows. */
  readonly #lookups = new Map<string, readonly ExpressionOf<'column'>[]>()
  readonly #outer: FromScope | undefined
  readonly #prefix: string

  /** `outer` is the scope of the expression that this one is a subquery in. */
  constructor(outer?: FromScope) {
    this.#outer = outer
    this.#prefix = `${outer ? outer.#prefix : ''}t`
  }

  /** Returns the relation's alias in the engine's query. */
  add(alias: string | undefined, relation: Relation, position: Position): string {
    if (alias !== undefined && this.#members.some((one) => one.alias === alias))
      throw new SqlError('duplicate-name', `Two tables are named ${alias}.`, {
        position,
        hint: 'Give one another alias.',
      })
    const member: Member = {
      alias,
      id: `${this.#prefix}${this.#members.length}`,
      relation,
      joinType: 'INNER',
      on: undefined,
    }
    this.#members.push(member)
    this.#visible = [...this.#visible, ...columnsOf(member)]
    return member.id
  }

  /** Returns the alias of a join that finds at most one row by the expressions, and that no name can refer to. */
  addLookup(keys: readonly Expression[]): string {
    const id = `${this.#prefix}s${this.#lookups.size}`
    this.#lookups.set(id, keys.flatMap(findColumns))
    return id
  }

  owns({ source }: ExpressionOf<'column'>): boolean {
    return this.#lookups.has(source!) || this.#members.some(({ id }) => id === source)
  }

  /** Notes how the last relation is joined. */
  noteJoin(joinType: JoinType, on: Expression | undefined): void {
    Object.assign(this.#members.at(-1)!, { joinType, on })
  }

  /** Returns the two columns of each name in USING, of which only the left one stays visible. */
  share(names: readonly string[], position: Position): (readonly [Typed, Typed])[] {
    const isRight = ({ member }: Visible) => member === this.#members.at(-1)
    const sides = [this.#visible.filter((one) => !isRight(one)), this.#visible.filter(isRight)]
    const pairs = names.map((name) => sides.map((side) => findOne(side, name, position)) as [Visible, Visible])
    this.#visible = [...pairs.map(([left]) => left), ...this.#visible.filter((one) => !pairs.flat().includes(one))]
    return pairs.map(([left, right]) => [toTyped(left), toTyped(right)])
  }

  has(name: string): boolean {
    return this.#visible.some((one) => one.name === name)
  }

  readonly resolve = (column: ExpressionOf<'column'>): Typed => {
    const { source, name, position } = column
    if (this.#outer && !this.#knows(column) && this.#outer.#reaches(column)) return this.#outer.resolve(column)
    return toTyped(findOne(this.#list(source, position), name, position), position)
  }

  expand(source: string | undefined, position: Position): (Typed & { readonly name: string })[] {
    return this.#list(source, position).map((one) => ({ ...toTyped(one, position), name: one.name }))
  }

  /** Returns whether a column belongs to a table whose primary key is among the expressions, as GROUP BY allows. */
  dependsOnKey(column: ExpressionOf<'column'>, keys: readonly Expression[]): boolean {
    const lookup = this.#lookups.get(column.source!)
    if (lookup) return lookup.every((one) => plainColumns(keys).has(idOf(one)) || this.dependsOnKey(one, keys))
    const member = this.#members.find(({ id }) => id === column.source)!
    return member.relation.isTable && member.relation.isUnique(indexesIn(member, plainColumns(keys)))
  }

  /** Returns what is the same in all rows that are equal in some expressions, and that meet a condition. */
  follow(given: readonly Expression[], where: Expression | undefined) {
    const members = this.#members
    const known = plainColumns(given)
    const fixed = new Set<Member>()
    // The padded rows of a full join can equal rows whose key is null.
    const hasFull = members.some(({ joinType }) => joinType === 'FULL')
    const hasRight = members.some(({ joinType }) => joinType === 'RIGHT')
    const inner = members.flatMap(({ joinType, on }) => (joinType === 'INNER' && !hasFull ? listEqualities(on) : []))
    for (let size = -1; !hasFull && size < known.size + fixed.size; ) {
      size = known.size + fixed.size
      for (const [a, b] of [...inner, ...listEqualities(where)]) if (known.has(a)) known.add(b)
      for (const [position, member] of members.entries()) {
        if (member.joinType === 'LEFT' && !hasRight && members.slice(0, position).every((one) => fixed.has(one)))
          for (const [a, b] of listEqualities(member.on)) if (!a.startsWith(`${member.id}.`)) known.add(b)
        if (fixed.has(member) || !member.relation.isUnique(indexesIn(member, known))) continue
        fixed.add(member)
        for (const index of member.relation.names.keys()) known.add(`${member.id}.${columnName(index)}`)
      }
    }
    return {
      isOneRow: fixed.size === members.length,
      covers: (node: Expression) => findColumns(node).every((column) => known.has(idOf(column))),
    }
  }

  #knows({ source, name }: ExpressionOf<'column'>): boolean {
    return source === undefined ? this.has(name) : this.#members.some(({ alias }) => alias === source)
  }

  #reaches(column: ExpressionOf<'column'>): boolean {
    return this.#knows(column) || (this.#outer ? this.#outer.#reaches(column) : false)
  }

  #list(source: string | undefined, position: Position | undefined): Visible[] {
    if (source === undefined) return this.#visible
    const member = this.#members.find(({ alias }) => alias === source)
    if (member !== undefined) return columnsOf(member)
    throw new SqlError('unknown-source', `There is no table ${source} in FROM.`, { position })
  }
}

function columnsOf(member: Member): Visible[] {
  return member.relation.names.map((name, index) => ({ member, index, name }))
}

function toTyped({ member, index }: Visible, position?: Position): Typed {
  return {
    node: { kind: 'column', source: member.id, name: columnName(index), position },
    type: member.relation.typeAt(index),
  }
}

function findOne(columns: readonly Visible[], name: string, position: Position | undefined): Visible {
  const [found, other] = columns.filter((one) => one.name === name)
  if (other !== undefined) throw new SqlError('ambiguous-column', `The column ${name} is ambiguous.`, { position })
  if (found !== undefined) return found
  const names = columns.map((one) => one.name)
  const quoted = names.find((one) => one.toLowerCase() === name)
  const hint =
    quoted === undefined
      ? suggestName(
          name,
          names.filter((one) => one.toLowerCase() !== name.toLowerCase()),
        )
      : `Did you mean "${quoted}"?`
  throw new SqlError('unknown-column', `The column ${name} does not exist.`, { position, hint })
}

function plainColumns(nodes: readonly Expression[]): Set<string> {
  return new Set(nodes.flatMap((node) => (node.kind === 'column' ? idOf(node) : [])))
}

function indexesIn({ id, relation }: Member, known: ReadonlySet<string>): Set<number> {
  return new Set([...relation.names.keys()].filter((index) => known.has(`${id}.${columnName(index)}`)))
}

/** Lists the columns that a condition makes equal, in both directions. */
function listEqualities(condition: Expression | undefined): (readonly [string, string])[] {
  return (condition ? splitConjunction(condition) : []).flatMap((node) => {
    if (node.kind !== 'comparison' || node.operator !== '=') return []
    if (node.left.kind !== 'column' || node.right.kind !== 'column') return []
    return [[idOf(node.left), idOf(node.right)] as const, [idOf(node.right), idOf(node.left)] as const]
  })
}
