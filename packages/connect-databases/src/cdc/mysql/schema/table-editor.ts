import type { TableId } from '../../events/table-selection.ts'
import { type ColumnChanges, describeColumnChanges, hasPlainDefault, keepsValues } from './column-changes.ts'
import {
  acceptCharset,
  type ColumnDefinition,
  charsetOfCollation,
  parseColumn,
  parseDefault,
  withCharset,
} from './column-definition.ts'
import { DdlError, type Tokens } from './ddl-tokens.ts'
import { type Column, isSameName, type Table } from './table.ts'

/** A column of the table that is being edited. */
interface Slot {
  column: Column
  /** The name before the statement, or undefined if the statement adds the column. */
  readonly oldName: string | undefined
  /** Whether CHANGE or MODIFY has given the column a new definition. */
  isRedefined?: boolean
}

/** A column that the statement adds or moves. `after` is null for FIRST, and undefined for the end of the table. */
interface Placement {
  readonly slot: Slot
  readonly after: string | null | undefined
}

/** A key that the statement adds. */
interface NewKey {
  readonly type: 'primary' | 'unique' | 'inline unique'
  readonly names: readonly string[]
  readonly isHashed?: boolean
}

const EFFECTS = ['kept', 'extended', 'described', 'unknown'] as const
const KEY_WORDS = ['CONSTRAINT', 'PRIMARY', 'UNIQUE', 'FOREIGN', 'CHECK', 'INDEX', 'KEY', 'FULLTEXT', 'SPATIAL']
/** Matches every new column that has a value in existing rows. A match in a name or a comment costs only a needless read. */
const FILLS_ROWS = /\b(DEFAULT(?!\s+NULL\b)|AS|AUTO_INCREMENT|SERIAL|TIMESTAMP)\b/i
/** An InnoDB index holds 3,072 bytes, which is this many characters of four bytes. */
const INDEX_CHARACTERS_MAX = 768

/**
 * Applies the clauses of one CREATE TABLE or ALTER TABLE. As in the server, clauses refer to columns by their names before
 * the statement, so one statement can swap two names. AFTER and new keys use the names after the statement.
 */
export class TableEditor {
  /** Whether IF EXISTS or IF NOT EXISTS has skipped a clause for a column. */
  hasSkippedColumn = false
  /**
   * What the clauses of ALTER TABLE do to existing rows: nothing, add columns that are null, change columns in a way that
   * `columnChanges` describes, or possibly more.
   */
  #effect: (typeof EFFECTS)[number] = 'kept'
  readonly #table: Table
  readonly #tokens: Tokens
  readonly #databaseCharset: string
  readonly #place: string | undefined
  #slots: Slot[]
  #keySlots: Slot[]
  readonly #placements: Placement[] = []
  readonly #newKeys: NewKey[] = []
  #charsetName: string | undefined
  #convertsColumns = false
  #comment: string | undefined

  /** `place` identifies the statement, for the origin of new columns. */
  constructor(table: Table, tokens: Tokens, databaseCharset: string, place: string | undefined) {
    this.#place = place
    this.#table = table
    this.#tokens = tokens
    this.#databaseCharset = databaseCharset
    this.#slots = table.columns.map((column) => ({ column, oldName: column.name }))
    this.#keySlots = table.keyNames.map((name) => this.#find(name)!)
    this.#comment = table.comment
  }

  get rows(): 'kept' | 'extended' | undefined {
    return this.#effect === 'kept' || this.#effect === 'extended' ? this.#effect : undefined
  }

  /** It is valid after `finish`. */
  get columnChanges(): ColumnChanges | undefined {
    return this.#effect === 'unknown' || this.#effect === 'kept'
      ? undefined
      : describeColumnChanges(this.#table.columns, this.#slots)
  }

  /** Reads columns and keys up to the closing parenthesis. */
  readDefinitions(): void {
    do this.#readDefinition(false)
    while (this.#tokens.accept(','))
    this.#tokens.expect(')')
  }

  /** Reads one table option, or skips a token that is not part of a relevant option. */
  readOption(): void {
    const tokens = this.#tokens
    if (acceptCharset(tokens)) {
      tokens.accept('=')
      this.#charsetName = tokens.accept('DEFAULT') ? this.#databaseCharset : tokens.name()
    } else if (tokens.accept('COLLATE')) {
      tokens.accept('=')
      const charsetName = charsetOfCollation(tokens.name())
      this.#charsetName ??= charsetName
    } else if (tokens.accept('COMMENT')) {
      tokens.accept('=')
      this.#comment = tokens.next().text.slice(1, -1)
    } else {
      tokens.skip()
    }
  }

  /** Reads one clause of ALTER TABLE, other than a change of the table's name. */
  readAlteration(): void {
    const tokens = this.#tokens
    if (tokens.accept('ADD')) this.#readAdd()
    else if (tokens.accept('DROP')) this.#readDrop()
    else if (tokens.isAt('CHANGE', 'MODIFY')) this.#readChange(tokens.next().key === 'CHANGE')
    else if (tokens.accept('RENAME', 'COLUMN')) this.#readRename()
    else if (tokens.accept('ALTER')) this.#readDefaultChange()
    else {
      if (tokens.isAt('CONVERT', 'IMPORT', 'DISCARD')) this.#noteEffect('unknown')
      if (tokens.accept('CONVERT', 'TO')) this.#convertsColumns = true
      while (!tokens.isAtItemEnd) this.readOption()
    }
    tokens.skipItem()
  }

  /** Reads the columns of a unique or primary key, and everything before and after them. */
  readKey(type: 'primary' | 'unique'): void {
    const tokens = this.#tokens
    const first = tokens.peek()
    while (!tokens.accept('(')) tokens.next()
    const names: string[] = []
    do {
      // A part that is an expression has no name, and a key with such a part cannot be the key of records.
      names.push(tokens.isAt('(') ? '' : tokens.name())
      tokens.skipItem()
    } while (tokens.accept(','))
    tokens.expect(')')
    tokens.skipItem()
    this.#newKeys.push({ type, names, isHashed: /\bUSING\s+HASH\b/i.test(tokens.textFrom(first)) })
  }

  finish(id: TableId): Table {
    this.#placeColumns()
    const mayHaveHashColumns = this.#applyKeys() || this.#table.mayHaveHashColumns
    const charsetName = this.#charsetName ?? this.#table.charsetName
    const columns = this.#slots.map((slot) => {
      const isConverted =
        this.#convertsColumns && slot.column.charsetName !== undefined && slot.column.kind !== 'binary'
      const column = withCharset(isConverted ? { ...slot.column, charsetName } : slot.column, charsetName)
      const old = this.#table.columns.find(({ name }) => name === slot.oldName)
      if (slot.isRedefined)
        this.#noteEffect(old && !this.#keySlots.includes(slot) && keepsValues(old, column) ? 'described' : 'unknown')
      const formerName = old?.name === column.name ? old.formerName : old?.name
      const origin = old ? old.origin : this.#place && JSON.stringify([this.#place, id.schema, id.name, column.name])
      return { ...column, ...(formerName && { formerName }), ...(origin && { origin }) }
    })
    const keyNames = this.#keySlots.map(({ column }) => column.name)
    if (keyNames.join() !== this.#table.keyNames.join() || this.#newKeys.some(({ type }) => type === 'primary'))
      this.#noteEffect('unknown')
    const { schema, name } = id
    return { schema, name, columns, keyNames, mayHaveHashColumns, charsetName, comment: this.#comment }
  }

  #noteEffect(effect: (typeof EFFECTS)[number]): void {
    if (EFFECTS.indexOf(effect) > EFFECTS.indexOf(this.#effect)) this.#effect = effect
  }

  #readAdd(): void {
    const tokens = this.#tokens
    const isColumn = tokens.accept('COLUMN')
    if (!isColumn && (tokens.isAt('PARTITION') || tokens.accept('SYSTEM', 'VERSIONING'))) return
    const isConditional = tokens.accept('IF', 'NOT', 'EXISTS')
    if (!tokens.accept('(')) {
      this.#readDefinition(isConditional)
      return
    }
    do this.#readDefinition(isConditional)
    while (tokens.accept(','))
    tokens.expect(')')
  }

  #readDefinition(isConditional: boolean): void {
    const tokens = this.#tokens
    if (tokens.isAt(...KEY_WORDS) || tokens.accept('PERIOD', 'FOR') || this.#isAtVectorIndex) {
      if (tokens.accept('CONSTRAINT')) {
        while (!tokens.isAt('PRIMARY', 'UNIQUE', 'FOREIGN', 'CHECK')) tokens.next()
      }
      if (tokens.isAt('PRIMARY', 'UNIQUE')) this.readKey(tokens.next().key === 'PRIMARY' ? 'primary' : 'unique')
      tokens.skipItem()
      return
    }
    const first = tokens.peek()
    const definition = parseColumn(tokens)
    const isNull = definition.column.isOptional && !FILLS_ROWS.test(tokens.textFrom(first))
    const isPlain = hasPlainDefault(definition.column, tokens.textFrom(first))
    const after = this.#readPosition()
    const { name } = definition.column
    const exists = this.#table.columns.some((column) => isSameName(column.name, name)) || this.#findAdded(name)
    if (isConditional && exists) {
      this.hasSkippedColumn = true
      return
    }
    this.#noteEffect(isNull ? 'extended' : isPlain ? 'described' : 'unknown')
    this.#placements.push({ slot: { column: definition.column, oldName: undefined }, after })
    this.#addInlineKey(definition)
  }

  get #isAtVectorIndex(): boolean {
    return this.#tokens.isAt('VECTOR') && ['INDEX', 'KEY', '('].includes(this.#tokens.peek(1).key)
  }

  #readDrop(): void {
    const tokens = this.#tokens
    const isIndex = tokens.acceptAny('INDEX', 'KEY', 'CONSTRAINT')
    const isColumn = !isIndex && tokens.accept('COLUMN')
    const isConditional = tokens.accept('IF', 'EXISTS')
    if (isIndex ? tokens.name().toUpperCase() === 'PRIMARY' : tokens.accept('PRIMARY', 'KEY')) {
      this.#keySlots = []
      return
    }
    const isOther = tokens.isAt(...KEY_WORDS, 'PARTITION') || ['VERSIONING', 'FOR'].includes(tokens.peek(1).key)
    if (isIndex || (!isColumn && isOther)) return
    const slot = this.#require(tokens.name(), isConditional)
    this.#noteEffect('described')
    this.#slots = this.#slots.filter((other) => other !== slot)
    this.#keySlots = this.#keySlots.filter((other) => other !== slot)
  }

  #readChange(hasOldName: boolean): void {
    const tokens = this.#tokens
    tokens.accept('COLUMN')
    const isConditional = tokens.accept('IF', 'EXISTS')
    const oldName = hasOldName ? tokens.name() : undefined
    const definition = parseColumn(tokens, oldName === undefined ? undefined : this.#find(oldName)?.column)
    const after = this.#readPosition()
    const slot = this.#require(oldName ?? definition.column.name, isConditional)
    if (slot === undefined) return
    slot.isRedefined = true
    slot.column = definition.column
    if (after !== undefined) this.#placements.push({ slot, after })
    this.#addInlineKey(definition)
  }

  #readRename(): void {
    const isConditional = this.#tokens.accept('IF', 'EXISTS')
    const slot = this.#require(this.#tokens.name(), isConditional)
    this.#tokens.expect('TO')
    const name = this.#tokens.name()
    this.#noteEffect('described')
    if (slot !== undefined) slot.column = { ...slot.column, name }
  }

  #readDefaultChange(): void {
    const tokens = this.#tokens
    if (tokens.isAt(...KEY_WORDS)) return
    tokens.accept('COLUMN')
    const isConditional = tokens.accept('IF', 'EXISTS')
    const slot = this.#require(tokens.name(), isConditional)
    if (slot === undefined) return
    if (slot.oldName === undefined) this.#noteEffect('unknown')
    if (tokens.accept('SET', 'DEFAULT')) slot.column = { ...slot.column, defaultExpression: parseDefault(tokens) }
    else if (tokens.accept('DROP', 'DEFAULT')) slot.column = { ...slot.column, defaultExpression: undefined }
  }

  #readPosition(): Placement['after'] {
    if (this.#tokens.accept('FIRST')) return null
    return this.#tokens.accept('AFTER') ? this.#tokens.name() : undefined
  }

  #addInlineKey({ column, key }: ColumnDefinition): void {
    if (key !== undefined) this.#newKeys.push({ type: key === 'primary' ? key : 'inline unique', names: [column.name] })
  }

  #placeColumns(): void {
    for (const { slot, after } of this.#placements) {
      const others = this.#slots.filter((other) => other !== slot)
      if (others.some(({ column }) => isSameName(column.name, slot.column.name))) {
        throw new DdlError(`the table already has a column ${slot.column.name}`)
      }
      const previous = after ? others.findIndex(({ column }) => isSameName(column.name, after)) : -1
      if (after && previous < 0) throw new DdlError(`the table has no column ${after}`)
      others.splice(after === undefined ? others.length : previous + 1, 0, slot)
      this.#slots = others
    }
  }

  /** Chooses the key of the table's records. Returns whether one of the new keys may need a hidden hash column. */
  #applyKeys(): boolean {
    let mayBeHashed = false
    for (const { type, names, isHashed } of this.#newKeys) {
      const slots = names.flatMap((name) => this.#slots.find(({ column }) => isSameName(column.name, name)) ?? [])
      if (slots.length < names.length) continue
      const characters = slots.reduce((sum, { column }) => sum + indexedLength(column), 0)
      if (type !== 'primary' && (isHashed || characters > INDEX_CHARACTERS_MAX)) mayBeHashed = true
      // Debezium accepts a column with the attribute UNIQUE as the key even if it can be null.
      const isUsable = type === 'inline unique' || slots.every(({ column }) => !column.isOptional)
      if (type === 'primary' || (this.#keySlots.length === 0 && isUsable)) this.#keySlots = slots
      if (type === 'primary') for (const slot of slots) slot.column = { ...slot.column, isOptional: false }
    }
    return mayBeHashed
  }

  #find(name: string): Slot | undefined {
    return this.#slots.find(({ oldName }) => oldName !== undefined && isSameName(oldName, name))
  }

  #findAdded(name: string): Slot | undefined {
    return this.#placements.find(({ slot }) => isSameName(slot.column.name, name))?.slot
  }

  #require(name: string, isConditional: boolean): Slot | undefined {
    const slot = this.#find(name) ?? this.#findAdded(name)
    if (slot === undefined && !isConditional) throw new DdlError(`the table has no column ${name}`)
    this.hasSkippedColumn ||= slot === undefined
    return slot
  }
}

function indexedLength({ kind, length }: Column): number {
  return kind === 'text' || kind === 'binary' || kind === 'json' ? (length ?? Number.POSITIVE_INFINITY) : 1
}
