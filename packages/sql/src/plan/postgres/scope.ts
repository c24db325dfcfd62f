/** The relations of one FROM clause: their names, and which columns tell their rows apart. */
import { type Position, SqlError, suggestName } from '../../errors.ts'
import type { Expression, ExpressionOf } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import type { JoinType } from '../../syntax/query.ts'
import type { PostgresType } from '../../types/postgres-type.ts'
import { findColumns, splitConjunction } from '../columns.ts'
import { valueOfKey } from './signed-zeros.ts'
import { TRUE, type Typed, widerInteger } from './typed.ts'

/** A table or a subquery. The engine's query knows its columns as `c0`, `c1` and so on. */
export interface Relation {
  readonly names: readonly string[]
  /** Throws for a column that a view cannot read. */
  typeAt(index: number): PostgresType
  /** Returns true only if no two rows are equal in these columns. */
  isUnique(indexes: ReadonlySet<number>): boolean
  /** Set for a table. It has the positions of the primary key, which can be empty. */
  readonly key?: readonly number[]
  /** True if its query has an ORDER BY, which PostgreSQL keeps in practice. */
  readonly isOrdered?: boolean
  /** True if `isUnique` holds only among the rows for one row of the earlier relations. */
  readonly isLateral?: boolean
}

export type Item = Typed & { readonly name: string }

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
  /** Set if USING has given the column another type than the relation's. */
  readonly type?: PostgresType
}

export const columnName = (index: number) => `c${index}`
const idOf = ({ source, name }: ExpressionOf<'column'>) => `${source}.${name}`

export class FromScope {
  readonly #members: Member[] = []
  /** The columns that `*` and a name without a table mean. */
  #visible: Visible[] = []
  /** The position of the first member after the last comma. A JOIN has only the members from there on as its sides. */
  #joinStart = 0
  /** How many of the first members no name can refer to at present. */
  #hiddenCount = 0
  /** The joins that stand for subqueries in expressions, with the columns that choose their rows. */
  readonly #lookups = new Map<string, readonly ExpressionOf<'column'>[]>()
  readonly #outer: FromScope | undefined
  readonly #isCorrelated: boolean
  readonly #prefix: string

  /** `outer` is the scope that this one is a subquery in. Using its columns is an error unless `isCorrelated` is true. */
  constructor(outer?: FromScope, isCorrelated = true) {
    this.#outer = outer
    this.#isCorrelated = isCorrelated
    this.#prefix = `${outer ? outer.#prefix : ''}t`
  }

  get isOrdered(): boolean {
    return this.#members.some(({ relation }) => relation.isOrdered)
  }

  /** Returns the scope in which a subquery of FROM finds the names that it lacks. */
  get outer(): FromScope | undefined {
    return this.#outer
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

  /** Notes that the last relation follows a comma. */
  noteComma(): void {
    this.#joinStart = this.#members.length - 1
  }

  /** Translates ON, in which a name means a column of the join's sides or of an outer row. */
  withinJoin<T>(translate: () => T): T {
    this.#hiddenCount = this.#joinStart
    try {
      return translate()
    } finally {
      this.#hiddenCount = 0
    }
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

  isLookup({ source }: ExpressionOf<'column'>): boolean {
    return this.#lookups.has(source!)
  }

  /** Returns the columns of the relation that an expression names as a whole, and what is null exactly if a join lacks its row. */
  findRow(node: Expression): { readonly fields: () => Item[]; readonly marker: Expression } | undefined {
    if (node.kind !== 'column' || (node.name !== '*' && (node.source !== undefined || this.#reaches(node))))
      return undefined
    const alias = node.source ?? node.name
    const member = this.#findMember(alias)
    if (member === undefined) return undefined
    const fields = () => this.expand(alias, node.position!)
    if (!this.#isPadded(member)) return { fields, marker: TRUE }
    const { key = [], isUnique } = member.relation
    if (key.length > 0 && isUnique(new Set(key))) return { fields, marker: toTyped(columnsOf(member)[key[0]!]!).node }
    throw rejectDifference('wholeRow', node.position)
  }

  /** Notes how the last relation is joined. */
  noteJoin(joinType: JoinType, on: Expression | undefined): void {
    Object.assign(this.#members.at(-1)!, { joinType, on })
  }

  /** Returns the two columns of each name in USING, of which only the left one stays visible, first in its join. */
  share(names: readonly string[], position: Position): (readonly [Typed, Typed])[] {
    const isRight = ({ member }: Visible) => member === this.#members.at(-1)
    const joined = this.#listFrom(this.#joinStart)
    const sides = [joined.filter((one) => !isRight(one)), joined.filter(isRight)]
    const pairs = names.map((name) => sides.map((side) => findOne(side, name, position)) as [Visible, Visible])
    const shared = pairs.map(([left, right]) => {
      const types = [left, right].map((one) => toTyped(one).type)
      return types[0]!.kind === 'integer' ? { ...left, type: widerInteger(types) } : left
    })
    const earlier = this.#visible.filter((one) => !joined.includes(one))
    this.#visible = [...earlier, ...shared, ...joined.filter((one) => !pairs.flat().includes(one))]
    return pairs.map(([left, right]) => [toTyped(left), toTyped(right)])
  }

  has(name: string): boolean {
    return this.#listFrom(this.#hiddenCount).some((one) => one.name === name)
  }

  readonly resolve = (column: ExpressionOf<'column'>): Typed => {
    const { source, name, position } = column
    if (this.#outer && !this.#knows(column) && this.#outer.#reaches(column)) {
      if (this.#isCorrelated) return this.#outer.resolve(column)
      throw rejectDifference('correlation', position)
    }
    if (name === '*' || (source === undefined && !this.has(name) && this.#findMember(name)))
      throw rejectDifference('wholeRow', position)
    return toTyped(findOne(this.#list(source, position), name, position), position)
  }

  expand(source: string | undefined, position: Position, isKept = (_name: string) => true): Item[] {
    return this.#list(source, position)
      .filter(({ name }) => isKept(name))
      .map((one) => ({ ...toTyped(one, position), name: one.name }))
  }

  /** Returns whether a column belongs to a table whose primary key is among the expressions, as GROUP BY allows. */
  dependsOnKey(column: ExpressionOf<'column'>, keys: readonly Expression[]): boolean {
    if (!this.owns(column)) return true
    const lookup = this.#lookups.get(column.source!)
    if (lookup) return lookup.every((one) => plainColumns(keys).has(idOf(one)) || this.dependsOnKey(one, keys))
    const member = this.#members.find(({ id }) => id === column.source)!
    return member.relation.key !== undefined && member.relation.isUnique(indexesIn(member, plainColumns(keys)))
  }

  /** Returns what is the same in all rows that are equal in some expressions, and that meet a condition. */
  follow(given: readonly Expression[], where: Expression | undefined) {
    const members = this.#members
    const known = plainColumns(given)
    // A column of the outer row is a constant here.
    const isConstant = (node: Expression) => !findColumns(node).some((column) => this.owns(column))
    for (const node of where ? splitConjunction(where) : []) {
      const sides = node.kind === 'comparison' && node.operator === '=' ? [node.left, node.right] : []
      if (sides.some(isConstant)) for (const id of plainColumns(sides)) known.add(id)
    }
    const fixed = new Set<Member>()
    // The padded rows of a full join can equal rows whose key is null.
    const hasFull = members.some(({ joinType }) => joinType === 'FULL')
    const hasRight = members.some(({ joinType }) => joinType === 'RIGHT')
    const inner = members.flatMap(({ joinType, on }) => (joinType === 'INNER' && !hasFull ? listEqualities(on) : []))
    const required = [...inner, ...listEqualities(where)]
    // Only a known column that is never null in a joined row tells that row from the padding of an outer join.
    const showsPadding = ({ id, relation, joinType, on }: Member) =>
      relation.key !== undefined ||
      [...required, ...(joinType === 'LEFT' ? listEqualities(on) : [])].some(
        ([column]) => column.startsWith(`${id}.`) && known.has(column),
      )
    for (let size = -1; !hasFull && size < known.size + fixed.size;) {
      size = known.size + fixed.size
      for (const [a, b] of required) if (known.has(a)) known.add(b)
      for (const [position, member] of members.entries()) {
        const hasFixedLeft = !hasRight && members.slice(0, position).every((one) => fixed.has(one))
        if (member.relation.isLateral && !hasFixedLeft) continue
        if (member.joinType === 'LEFT' && hasFixedLeft)
          for (const [a, b] of listEqualities(member.on)) if (!a.startsWith(`${member.id}.`)) known.add(b)
        if (!member.relation.isUnique(indexesIn(member, known))) continue
        fixed.add(member)
        if (this.#isPadded(member) && !hasFixedLeft && !showsPadding(member)) continue
        for (const index of member.relation.names.keys()) known.add(`${member.id}.${columnName(index)}`)
      }
    }
    const isKnown = (column: ExpressionOf<'column'>): boolean =>
      known.has(idOf(column)) || !this.owns(column) || this.#lookups.get(column.source!)?.every(isKnown) === true
    return {
      isOneRow: fixed.size === members.length,
      covers: (node: Expression) => findColumns(node).every(isKnown),
    }
  }

  /** Returns whether an outer join can put nulls in the place of a relation's row. */
  #isPadded(member: Member): boolean {
    const later = this.#members.slice(this.#members.indexOf(member) + 1)
    return /LEFT|FULL/.test(member.joinType) || later.some(({ joinType }) => /RIGHT|FULL/.test(joinType))
  }

  #knows({ source, name }: ExpressionOf<'column'>): boolean {
    return source === undefined ? this.has(name) : this.#findMember(source) !== undefined
  }

  #reaches(column: ExpressionOf<'column'>): boolean {
    return this.#knows(column) || (this.#outer ? this.#outer.#reaches(column) : false)
  }

  #findMember(alias: string): Member | undefined {
    return this.#members.slice(this.#hiddenCount).find((one) => one.alias === alias)
  }

  /** Returns the visible columns of the members from a position on. */
  #listFrom(start: number): Visible[] {
    return this.#visible.filter(({ member }) => this.#members.includes(member, start))
  }

  #list(source: string | undefined, position: Position | undefined): Visible[] {
    if (source === undefined) return this.#listFrom(this.#hiddenCount)
    const member = this.#findMember(source)
    if (member !== undefined) return columnsOf(member)
    if (this.#members.some(({ alias }) => alias === source))
      throw new SqlError('unknown-source', `This ON cannot use ${source}, which is before a comma in FROM.`, {
        position,
        hint: 'Write CROSS JOIN instead of the comma.',
      })
    throw new SqlError('unknown-source', `There is no table ${source} in FROM.`, { position })
  }
}

function columnsOf(member: Member): Visible[] {
  return member.relation.names.map((name, index) => ({ member, index, name }))
}

function toTyped({ member, index, type }: Visible, position?: Position): Typed {
  return {
    node: { kind: 'column', source: member.id, name: columnName(index), position },
    type: type ?? member.relation.typeAt(index),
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
  return new Set(nodes.map(valueOfKey).flatMap((node) => (node.kind === 'column' ? idOf(node) : [])))
}

function indexesIn({ id, relation }: Member, known: ReadonlySet<string>): Set<number> {
  return new Set([...relation.names.keys()].filter((index) => known.has(`${id}.${columnName(index)}`)))
}

/** Lists the columns that a condition makes equal, in both directions. */
function listEqualities(condition: Expression | undefined): (readonly [string, string])[] {
  return (condition ? splitConjunction(condition) : []).flatMap((node) => {
    if (node.kind !== 'comparison' || node.operator !== '=') return []
    const [left, right] = [valueOfKey(node.left), valueOfKey(node.right)]
    if (left.kind !== 'column' || right.kind !== 'column') return []
    return [[idOf(left), idOf(right)] as const, [idOf(right), idOf(left)] as const]
  })
}

/** Renames the first columns. */
export function withNames<T extends Relation>(relation: T, names: readonly string[] = []): T {
  return { ...relation, names: relation.names.map((name, index) => names[index] ?? name) }
}
