/** Plans the statements that give a PostgreSQL target the enums, composite types and domains of a source. */
import { createHash } from 'node:crypto'
import { z } from 'zod'
import type { DeclaredTypes, DefinedType, TypeUse } from '../../postgres/declared-types.ts'
import { postgres } from '../../postgres/postgres-dialect.ts'
import { doubleQuoted } from '../../sql/standard-sql.ts'

/** A copied type has a note as its comment, which therefore changes in the same transaction. No other type is touched. */
export const NOTE_PREFIX = 'Copied by Ottla: '

export const typeNote = z.object({
  origin: z.string(),
  /** The source's OID, or 0 once another type has taken this one's place. */
  oid: z.int(),
  timeMs: z.number(),
  kind: z.string(),
  /** An attribute has the source's OID of its collation only if it has got that collation. */
  members: z.array(
    z.object({ id: z.int(), name: z.string(), type: z.unknown().optional(), collation: z.int().optional() }),
  ),
})

export type TypeNote = z.output<typeof typeNote>

export interface TargetTypes {
  readonly schema: string
  /** The names that are taken in the schema, with a note for each copied type. */
  readonly names: ReadonlyMap<string, TypeNote | undefined>
  /** The SQL types of the source that the server has. */
  readonly accepted: readonly string[]
  /** The collations that the server has, in SQL, by the source's OIDs. */
  readonly collations?: ReadonlyMap<number, string>
}

const SPARE_NAME = /^_ottla_type_/
const { literal } = postgres

export class TypePlan {
  readonly statements: string[] = []
  readonly #declared: DeclaredTypes
  readonly #target: TargetTypes
  readonly #names: Map<string, TypeNote | undefined>

  /** `table` is about to be created, and needs its name for the type of its rows. */
  constructor(declared: DeclaredTypes, target: TargetTypes, table: string) {
    this.#declared = declared
    this.#target = target
    this.#names = new Map(target.names)
    this.#dropUnused()
    if (this.#names.get(table)?.origin === declared.origin) this.#rename(table, this.#findSpareName(table))
    this.#names.set(table, undefined)
    for (const type of declared.types) this.#ensure(type)
  }

  /** Returns a type in SQL, if the target has it after the statements. */
  format(use: TypeUse | undefined): string | undefined {
    if (use === undefined) return undefined
    if (use.sql !== null) return this.#target.accepted.includes(use.sql) ? use.sql : undefined
    const name = this.#findName(use.oid)
    return name && this.#quote(name) + (use.isArray ? '[]' : '')
  }

  /** Describes the attributes that were created without their collation, which PostgreSQL cannot change while they are used. */
  listUncollated(): string[] {
    return this.#declared.types.flatMap(({ oid, members }) => {
      const name = this.#findName(oid)
      if (name === undefined) return []
      const copied = this.#names.get(name)!.members
      return members
        .filter(({ id, collation }) => copied.some((one) => one.id === id && one.collation !== collation))
        .map(
          (member) =>
            `the attribute ${member.name} lacks its collation until you drop the type ${name} in the target, with CASCADE`,
        )
    })
  }

  #ensure(type: DefinedType): void {
    const { origin, timeMs } = this.#declared
    if (type.kind === 'domain' && this.format(type.members[0]?.type) === undefined) return
    let current = this.#findName(type.oid)
    const known = current === undefined ? undefined : this.#names.get(current)
    if (known !== undefined && known.timeMs >= timeMs) return
    if (known !== undefined && !canAlter(known, type)) {
      this.#note(current!, { ...known, oid: 0 })
      current = undefined
    }
    const wanted = postgres.storedName(type.name, true)
    const holder = this.#names.get(wanted)
    // Migrations remove a label by creating another type of the same name. Tables move to it one by one.
    if (wanted !== current && holder?.origin === origin && holder.timeMs < timeMs)
      this.#rename(wanted, this.#findSpareName(wanted))
    const name = this.#names.has(wanted) ? (current ?? this.#findSpareName(wanted)) : wanted
    if (current === undefined) this.#create(name, type)
    else {
      if (name !== current) this.#rename(current, name)
      for (const clause of this.#listChanges(known!, type))
        this.statements.push(`ALTER TYPE ${this.#quote(name)} ${clause}`)
    }
    const members = type.members.map(({ collation, ...member }) => {
      const former = current === undefined ? undefined : known!.members.find(({ id }) => id === member.id)
      const available = this.#target.collations?.has(collation ?? 0) ? collation : undefined
      return { ...member, collation: former === undefined ? available : former.collation }
    })
    this.#note(name, { origin, timeMs, oid: type.oid, kind: type.kind, members })
  }

  /** A domain gets no constraints, because the source may have rows from before them. */
  #create(name: string, { kind, members }: DefinedType): void {
    const definition = {
      enum: () => `ENUM (${members.map((label) => literal(label.name))})`,
      composite: () => `(${members.map((member) => this.#defineAttribute(member))})`,
      domain: () => this.format(members[0]!.type),
    }[kind]()
    this.statements.push(`CREATE ${kind === 'domain' ? 'DOMAIN' : 'TYPE'} ${this.#quote(name)} AS ${definition}`)
  }

  #listChanges(known: TypeNote, { kind, members }: DefinedType): string[] {
    const former = new Map(known.members.map(({ id, name }) => [id, name]))
    const [word, quote] = kind === 'enum' ? ['VALUE', literal] : ['ATTRIBUTE', doubleQuoted]
    const dropped = known.members.filter(({ id }) => !members.some((member) => member.id === id))
    const renamed = members.filter(({ id, name }) => (former.get(id) ?? name) !== name)
    const added = members.flatMap((member, at) => {
      if (former.has(member.id)) return []
      if (kind !== 'enum') return `ADD ATTRIBUTE ${this.#defineAttribute(member)}`
      const next = members.slice(at).find(({ id }) => former.has(id))
      return `ADD VALUE ${literal(member.name)}${next ? ` BEFORE ${literal(next.name)}` : ''}`
    })
    return [
      ...dropped.map(({ name }) => `DROP ATTRIBUTE ${quote(name)}`),
      // Two members may have swapped their names.
      ...renamed.map(({ id }) => `RENAME ${word} ${quote(former.get(id)!)} TO ${quote(`_ottla_${id}`)}`),
      ...renamed.map(({ id, name }) => `RENAME ${word} ${quote(`_ottla_${id}`)} TO ${quote(name)}`),
      ...added,
    ]
  }

  #defineAttribute({ name, type, collation }: DefinedType['members'][number]): string {
    const sql = this.#target.collations?.get(collation ?? 0)
    return `${doubleQuoted(name)} ${this.format(type) ?? 'text'}${sql === undefined ? '' : ` COLLATE ${sql}`}`
  }

  /**
   * Drops the types that have lost their names, once nothing uses them. A DROP that fails would first lock each table and
   * view that uses the type, and could make their readers deadlock.
   */
  #dropUnused(): void {
    const { origin, types } = this.#declared
    for (const [name, note] of this.#names) {
      if (note?.origin !== origin || !SPARE_NAME.test(name) || types.some(({ oid }) => oid === note.oid)) continue
      const uses = `SELECT FROM pg_depend, pg_type t WHERE t.oid = to_regtype(${literal(this.#quote(name))}) AND deptype = 'n'
        AND (refclassid = 'pg_type'::regclass AND refobjid IN (t.oid, typarray) OR refclassid = 'pg_class'::regclass AND refobjid = typrelid)`
      const block = `BEGIN IF NOT EXISTS (${uses}) THEN DROP TYPE IF EXISTS ${this.#quote(name)}; END IF;
        EXCEPTION WHEN dependent_objects_still_exist THEN NULL; END`
      this.statements.push(`DO ${literal(block)}`)
    }
  }

  #findName(oid: number): string | undefined {
    for (const [name, note] of this.#names) if (note?.oid === oid && note.origin === this.#declared.origin) return name
    return undefined
  }

  #findSpareName(seed: string): string {
    const name = `_ottla_type_${createHash('sha256').update(seed).digest('hex').slice(0, 12)}`
    return this.#names.has(name) ? this.#findSpareName(name) : name
  }

  #rename(from: string, to: string): void {
    this.statements.push(`ALTER TYPE ${this.#quote(from)} RENAME TO ${doubleQuoted(to)}`)
    this.#names.set(to, this.#names.get(from)).delete(from)
  }

  #note(name: string, note: TypeNote): void {
    this.statements.push(`COMMENT ON TYPE ${this.#quote(name)} IS ${literal(NOTE_PREFIX + JSON.stringify(note))}`)
    this.#names.set(name, note)
  }

  #quote(name: string): string {
    return `${doubleQuoted(this.#target.schema)}.${doubleQuoted(name)}`
  }
}

/** ALTER TYPE cannot remove a label, reorder members, insert an attribute, or convert one that a column uses. */
function canAlter(known: TypeNote, { kind, members }: DefinedType): boolean {
  const outline = (list: TypeNote['members']) => JSON.stringify(list.map(({ id, type }) => [id, type]))
  const within = (list: TypeNote['members'], other: TypeNote['members']) =>
    list.filter(({ id }) => other.some((member) => member.id === id))
  if (known.kind !== kind) return false
  if (kind !== 'composite') return outline(known.members) === outline(within(members, known.members))
  const kept = within(known.members, members)
  return outline(kept) === outline(members.slice(0, kept.length))
}
