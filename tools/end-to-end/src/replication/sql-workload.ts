import type { Generate } from './column-types.ts'
import type { Dice } from './dice.ts'
import type { Column } from './route.ts'

interface SqlTable {
  readonly name: string
  readonly columns: Column[]
}

/** The statements that differ between databases. */
export interface SqlFlavor {
  readonly types: Readonly<Record<string, Generate>>
  readonly changesKeys: boolean
  readonly hasDeferrableKeys?: boolean
  /** Whether columns and keys are renamed and retyped, in PostgreSQL's syntax. */
  readonly altersColumns?: boolean
  readonly renamesKeys?: boolean
  /** Creates a table with the key `id`, and the counter `n`. */
  createTable(name: string): string
  addColumns(table: string, columns: readonly Column[]): string
  /** Adds 1 to every key, if the table allows that. */
  shiftKeys(table: string): string | undefined
  /** Wraps statements in a transaction that may be rolled back. */
  transaction(body: string): string
  /** Returns a statement for the start of a savepoint. */
  sideEffect(): string
}

/** Generates SQL that is valid for any table contents, so that the generator need not track the rows. */
export class SqlWorkload {
  readonly tables: readonly SqlTable[] = ['t0', 't1'].map((name) => ({ name, columns: [{ name: 'n', type: 'int' }] }))
  readonly #dice: Dice
  readonly #flavor: SqlFlavor
  /** No row has a higher key. */
  #lastId: bigint
  #columnCount = 0

  constructor(dice: Dice, flavor: SqlFlavor) {
    this.#dice = dice
    this.#flavor = flavor
    this.#lastId = dice.pick([0n, 2n ** 53n])
  }

  setUp(): string {
    return this.tables
      .flatMap((table) => [this.#flavor.createTable(table.name), this.#addColumns(table, 20), this.#insert(table, 30)])
      .join(';\n')
  }

  change(): string {
    const steps = this.#dice.several(8, () => this.#step())
    // A later update would restore the rows that a shift has wrongly deleted from the copy, so one shift comes last.
    if (this.#flavor.hasDeferrableKeys) {
      this.#lastId += 1n
      steps.push(this.#flavor.shiftKeys(this.tables[0]!.name)!)
    }
    return steps.join(';\n')
  }

  mark(id: number): string {
    return this.tables.map(({ name }) => `INSERT INTO ${name} (id) VALUES (${id})`).join(';')
  }

  #step(): string {
    const dice = this.#dice
    const table = dice.pick(this.tables)
    if (this.#flavor.altersColumns && dice.oneIn(3)) return this.#alter(table)
    if (dice.oneIn(30)) return `TRUNCATE ${table.name}`
    if (dice.oneIn(8)) return this.#addColumns(table, 4)
    if (dice.oneIn(15) && table.columns.length > 2)
      return `ALTER TABLE ${table.name} DROP COLUMN ${table.columns.splice(1 + dice.below(table.columns.length - 1), 1)[0]!.name}`
    return dice.oneIn(2) ? this.#statement() : this.#flavor.transaction(this.#block(0))
  }

  #alter({ name: table, columns }: SqlTable): string {
    const dice = this.#dice
    const alter = `ALTER TABLE ${table}`
    const update = (key: string) => `UPDATE ${table} SET n = n + 1 WHERE ${key}::bigint % 3 = ${dice.below(3)}`
    if (dice.oneIn(4))
      return `${alter} ALTER id TYPE text; ${update('id')}; ${alter} ALTER id TYPE bigint USING id::bigint`
    if (dice.oneIn(3) && this.#flavor.renamesKeys)
      return `${alter} RENAME id TO code; ${update('code')}; ${alter} RENAME code TO id`
    const retyped = dice.oneIn(2) ? columns.findLastIndex(({ type }) => /^(smallint|int|bigint)$/.test(type)) : 0
    const index = retyped > 0 ? retyped : 1 + dice.below(columns.length - 1)
    const { name, type, aliases = [] } = columns[index]!
    const next =
      retyped > 0 ? { name, type: type === 'bigint' ? 'text' : 'bigint' } : { name: `c${this.#columnCount++}`, type }
    columns[index] = { ...next, aliases: [...aliases, name, `${name}_string`, `${next.name}_string`] }
    return `${alter} ${retyped > 0 ? `ALTER ${name} TYPE ${next.type}` : `RENAME ${name} TO ${next.name}`}; ${update('id')}`
  }

  #block(depth: number): string {
    const dice = this.#dice
    const savepoint = () =>
      `SAVEPOINT s${depth}; ${this.#flavor.sideEffect()}; ${this.#block(depth + 1)}; ${dice.pick(['ROLLBACK TO', 'RELEASE'])} SAVEPOINT s${depth}`
    return dice.several(3, () => (depth < 2 && dice.oneIn(3) ? savepoint() : this.#statement())).join(';\n')
  }

  #statement(): string {
    const dice = this.#dice
    const table = dice.pick(this.tables)
    const { name } = table
    const where = `WHERE id % 5 = ${dice.below(5)}`
    if (dice.oneIn(4)) return this.#insert(table, 5)
    if (dice.oneIn(5)) return `DELETE FROM ${name} ${where}`
    if (dice.oneIn(4) && this.#flavor.changesKeys) {
      this.#lastId += 1n
      const move = `UPDATE ${name} SET id = ${this.#lastId} WHERE id = (SELECT id FROM (SELECT min(id) AS id FROM ${name} ${where}) chosen)`
      return (dice.oneIn(2) && this.#flavor.shiftKeys(name)) || move
    }
    const assignments = table.columns
      .slice(1)
      .filter(() => dice.oneIn(4))
      .map((column) => `${column.name} = ${this.#value(column)}`)
    return `UPDATE ${name} SET ${['n = n + 1', ...assignments]} ${where}`
  }

  #insert(table: SqlTable, countMax: number): string {
    const columns = table.columns.slice(1)
    const rows = this.#dice.several(
      countMax,
      () => `(${++this.#lastId}, ${columns.map((column) => this.#value(column))})`,
    )
    return `INSERT INTO ${table.name} (id, ${columns.map(({ name }) => name)}) VALUES ${rows}`
  }

  #addColumns(table: SqlTable, countMax: number): string {
    const columns = this.#dice.several(countMax, () => ({
      name: `c${this.#columnCount++}`,
      type: this.#dice.pick(Object.keys(this.#flavor.types)),
    }))
    table.columns.push(...columns)
    return this.#flavor.addColumns(table.name, columns)
  }

  #value({ type }: Column): string {
    return this.#dice.oneIn(6) ? 'NULL' : this.#flavor.types[type]!(this.#dice)
  }
}
