import { SqlError } from '../errors.ts'
import { parseDuration } from './duration.ts'
import { type FlinkCatalog, parseFlinkStatement, suggestDialect } from './flink/parse-statement.ts'
import { toCommonForm } from './flink/session-statements.ts'
import { tokenize } from './lexer.ts'
import { ExpressionParser } from './parse-expression.ts'
import { QueryParser } from './parse-query.ts'
import { parseType, type TypeLookup } from './parse-type.ts'
import type { Query } from './query.ts'
import type { StatementText } from './split.ts'
import type { ColumnDefinition, Property, SourceType, Statement } from './statement.ts'
import { TokenReader } from './token-reader.ts'

/** Options that affect how a statement is parsed. */
export interface ParseOptions {
  /** The values of `${name}`. The letter case of a name does not matter. */
  readonly variables?: ReadonlyMap<string, string> | undefined
  readonly types?: TypeLookup | undefined
  /** Selects Flink's dialect, and provides the names that its statements refer to. */
  readonly flink?: FlinkCatalog | undefined
}

/** Parses one statement from `splitStatements`. Throws a `SqlError` with the position of the first mistake. */
export function parseStatement({ text: written, position }: StatementText, options: ParseOptions = {}): Statement {
  const text = options.flink ? toCommonForm(written) : written
  const all = tokenize(text, position, options.variables)
  const inFlink = options.flink && parseFlinkStatement(text, all, options.flink)
  if (inFlink !== undefined) return inFlink
  const tokens = new TokenReader(all)
  try {
    const statement = new StatementParser(text, tokens, options.types ?? (() => undefined)).statement()
    tokens.expectEnd()
    return statement
  } catch (error) {
    throw options.flink ? error : suggestDialect(error, all)
  }
}

type WithoutPosition<T> = T extends unknown ? Omit<T, 'position'> : never
type Body = WithoutPosition<Statement>

const NOT_IN_STREAMS = 'Streams and tables change only through new records.'
const FOREIGN_STATEMENTS: ReadonlyMap<string, string> = new Map([
  ['RUN', 'RUN SCRIPT is a command of the shell, not of the server.'],
  ['SPOOL', 'SPOOL is a command of the shell, not of the server.'],
  ['UPDATE', `${NOT_IN_STREAMS} Use INSERT INTO with the same key.`],
  ['DELETE', `${NOT_IN_STREAMS} Produce a tombstone to delete a row.`],
])

class StatementParser {
  readonly #text: string
  readonly #tokens: TokenReader
  readonly #types: TypeLookup
  readonly #expressions: ExpressionParser

  constructor(text: string, tokens: TokenReader, types: TypeLookup) {
    this.#text = text
    this.#tokens = tokens
    this.#types = types
    this.#expressions = new ExpressionParser(tokens, types)
  }

  statement(): Statement {
    const { position } = this.#tokens
    return { ...this.#body(), position }
  }

  #body(): Body {
    const tokens = this.#tokens
    if (this.#isAtQuery()) return { kind: 'query', query: this.#query() }
    if (tokens.accept('CREATE')) return this.#create()
    if (tokens.accept('INSERT')) return this.#insert()
    if (tokens.accept('DROP')) return this.#drop()
    if (tokens.accept('ALTER')) return this.#alter()
    if (tokens.accept('REBUILD')) return this.#rebuild()
    if (tokens.acceptOne('SHOW', 'LIST')) return this.#show()
    if (tokens.accept('DESCRIBE')) return this.#describe()
    if (tokens.accept('EXPLAIN')) return this.#explain()
    for (const [verb, kind] of [
      ['APPLY', 'applyView'],
      ['PREVIEW', 'previewView'],
    ] as const)
      if (tokens.accept(verb, 'VIEW'))
        return { kind, name: tokens.name('a view'), request: tokens.string('the view in JSON') }
    if (tokens.accept('PREVIEW')) return { kind: 'preview', request: tokens.string('a script in JSON') }
    if (tokens.accept('PRINT')) return this.#print()
    if (tokens.accept('ASSERT')) return this.#assert()
    if (tokens.accept('SET'))
      return { kind: 'set', name: tokens.string('the name of a setting'), value: this.#assignedString() }
    if (tokens.accept('UNSET')) return { kind: 'unset', name: tokens.string('the name of a setting') }
    if (tokens.accept('DEFINE'))
      return { kind: 'define', name: this.#writtenName('a variable name'), value: this.#assignedString() }
    if (tokens.accept('UNDEFINE')) return { kind: 'undefine', name: this.#writtenName('a variable name') }
    const action = tokens.acceptOne('TERMINATE', 'PAUSE', 'RESUME')
    if (action === undefined)
      return tokens.fail('a statement such as SELECT, CREATE or SHOW', FOREIGN_STATEMENTS.get(tokens.peek().value))
    return { kind: 'controlQuery', action, queryId: tokens.accept('ALL') ? undefined : this.#queryId() }
  }

  #isAtQuery(): boolean {
    return this.#tokens.isAt('SELECT') || (this.#tokens.isAt('WITH') && !this.#tokens.isAt('(', 1))
  }

  #query(): Query {
    return new QueryParser(this.#tokens, this.#expressions).query()
  }

  #assignedString(): string {
    this.#tokens.expect('=')
    return this.#tokens.string('a value')
  }

  /** Reads a name that keeps its letter case without quotes. Like a topic's name, it may contain dots and dashes. */
  #writtenName(what: string): string {
    const tokens = this.#tokens
    const isPart = () => /^[\w@.-]+$/.test(tokens.peek().text)
    if (tokens.peek().kind === 'string' || tokens.peek().kind === 'quoted') return tokens.next().value
    if (!isPart()) return tokens.fail(what)
    let { text, endOffset } = tokens.next()
    while (isPart() && tokens.peek().startOffset === endOffset) {
      endOffset = tokens.peek().endOffset
      text += tokens.next().text
    }
    return text
  }

  #queryId(): string {
    return this.#tokens.peek().kind === 'word'
      ? this.#writtenName('a query id').toUpperCase()
      : this.#writtenName('a query id')
  }

  #create(): Body {
    const tokens = this.#tokens
    const orReplace = tokens.accept('OR')
    if (orReplace) tokens.expect('REPLACE')
    const role = tokens.acceptOne('SOURCE', 'SINK')
    if (!orReplace && role !== undefined && tokens.accept('CONNECTOR')) {
      const ifNotExists = tokens.accept('IF', 'NOT', 'EXISTS')
      const name = tokens.name('a connector name')
      tokens.expect('WITH')
      return { kind: 'createConnector', type: role, name, ifNotExists, properties: this.#propertyList() }
    }
    if (role === 'SINK') tokens.fail('CONNECTOR')
    if (!orReplace && role === undefined && tokens.accept('TYPE')) {
      const ifNotExists = tokens.accept('IF', 'NOT', 'EXISTS')
      const name = tokens.name('a type name')
      tokens.expect('AS')
      return { kind: 'createType', name, ifNotExists, type: parseType(tokens, this.#types) }
    }
    return this.#createSource(tokens.expectOne('STREAM', 'TABLE'), orReplace, role === 'SOURCE')
  }

  #createSource(type: SourceType, orReplace: boolean, isReadOnly: boolean): Body {
    const tokens = this.#tokens
    const ifNotExists = tokens.accept('IF', 'NOT', 'EXISTS')
    const name = tokens.name(`a ${type.toLowerCase()} name`)
    const columns = tokens.accept('(') ? tokens.listUntil(')', () => this.#column()) : []
    const creation = { type, name, orReplace, ifNotExists, properties: this.#properties() }
    if (tokens.isAt('AS') && (isReadOnly || columns.length > 0)) {
      tokens.fail(
        'the end of the statement',
        isReadOnly ? 'CREATE SOURCE cannot have a query.' : 'Remove the list of columns: the query defines them.',
      )
    }
    return tokens.accept('AS')
      ? { kind: 'createAs', ...creation, query: this.#query() }
      : { kind: 'createSource', ...creation, isReadOnly, columns }
  }

  #rebuild(): Body {
    const tokens = this.#tokens
    const isPartial = tokens.accept('PARTIAL')
    const definitionOffset = tokens.peek().startOffset
    tokens.expect('TABLE')
    const name = tokens.name('a table name')
    if (!tokens.isAt('WITH') && !tokens.isAt('AS')) return { kind: 'rebuildTable', name, isPartial }
    const creation = {
      type: 'TABLE',
      name,
      orReplace: true,
      ifNotExists: false,
      properties: this.#properties(),
    } as const
    tokens.expect('AS')
    const definition = { kind: 'createAs', ...creation, query: this.#query() } as const
    return { kind: 'rebuildTable', name, isPartial, definitionOffset, definition }
  }

  #column(): ColumnDefinition {
    const tokens = this.#tokens
    const { position } = tokens
    const name = tokens.name('a column name')
    const type = parseType(tokens, this.#types)
    const keyword = tokens.acceptOne('KEY', 'PRIMARY', 'HEADERS', 'HEADER')
    if (keyword === 'PRIMARY') tokens.expect('KEY')
    if (keyword === 'HEADER') tokens.expect('(')
    const headerKey = keyword === 'HEADER' ? tokens.string('the name of a header') : undefined
    if (keyword === 'HEADER') tokens.expect(')')
    return { position, name, type, constraint: keyword === 'PRIMARY' ? 'PRIMARY KEY' : keyword, headerKey }
  }

  #properties(): Property[] {
    return !this.#isAtQuery() && this.#tokens.accept('WITH') ? this.#propertyList() : []
  }

  #propertyList(): Property[] {
    const tokens = this.#tokens
    tokens.expect('(')
    return tokens.listUntil(')', (): Property => {
      const { position, kind } = tokens.peek()
      const name = kind === 'string' ? tokens.next().value : tokens.name('a property name')
      tokens.expect('=')
      const truth = tokens.acceptOne('TRUE', 'FALSE')
      if (truth !== undefined) return { name, value: truth.toLowerCase(), form: 'boolean', position }
      const sign = tokens.accept('-') ? '-' : ''
      if (['integer', 'decimal', 'double'].includes(tokens.peek().kind))
        return { name, value: sign + tokens.next().value, form: 'number', position }
      return sign === '' ? { name, value: tokens.string('a value'), form: 'string', position } : tokens.fail('a number')
    })
  }

  #insert(): Body {
    const tokens = this.#tokens
    tokens.expect('INTO')
    const target = tokens.name('a stream or table')
    if (!tokens.isAt('(') && !tokens.isAt('VALUES'))
      return { kind: 'insertInto', target, properties: this.#properties(), query: this.#query() }
    const columns = tokens.accept('(') ? tokens.listUntil(')', () => tokens.name('a column name')) : undefined
    tokens.expect('VALUES', '(')
    const values = tokens.listUntil(')', () => this.#expressions.expression())
    if (tokens.isAt(',')) tokens.fail('the end of the statement', 'Write one INSERT statement for each row.')
    return { kind: 'insertValues', target, columns, values }
  }

  #drop(): Body {
    const tokens = this.#tokens
    const type = tokens.expectOne('STREAM', 'TABLE', 'TYPE', 'CONNECTOR')
    const ifExists = tokens.accept('IF', 'EXISTS')
    const name = tokens.name(`a ${type.toLowerCase()} name`)
    if (type === 'TYPE' || type === 'CONNECTOR')
      return { kind: type === 'TYPE' ? 'dropType' : 'dropConnector', name, ifExists }
    return { kind: 'dropSource', type, name, ifExists, deletesTopic: tokens.accept('DELETE', 'TOPIC') }
  }

  #alter(): Body {
    const tokens = this.#tokens
    const type = tokens.expectOne('STREAM', 'TABLE', 'QUERY', 'SYSTEM')
    if (type === 'QUERY') {
      const queryId = this.#queryId()
      const hasValues = tokens.expectOne('SET', 'UNSET') === 'SET'
      const settings = tokens.list(() => ({
        name: tokens.string('the name of a setting'),
        value: hasValues ? this.#assignedString() : undefined,
      }))
      return { kind: 'alterQuery', queryId, settings }
    }
    if (type === 'SYSTEM')
      return { kind: 'alterSystem', name: tokens.string('the name of a setting'), value: this.#assignedString() }
    const name = tokens.name(`a ${type.toLowerCase()} name`)
    if (tokens.accept('SWAP', 'WITH'))
      return { kind: 'swapSources', type, name, otherName: tokens.name(`a ${type.toLowerCase()} name`) }
    const columns = tokens.list(() => {
      tokens.expect('ADD')
      tokens.accept('COLUMN')
      return this.#column()
    })
    return { kind: 'alterSource', type, name, columns }
  }

  #show(): Body {
    const tokens = this.#tokens
    if (tokens.accept('CONNECTOR', 'PLUGINS')) return { kind: 'show', subject: 'CONNECTOR PLUGINS' }
    if (tokens.accept('ALL', 'TOPICS'))
      return { kind: 'showTopics', isAll: true, isExtended: tokens.accept('EXTENDED') }
    const type = tokens.acceptOne('SOURCE', 'SINK')
    if (type !== undefined && !tokens.isAt('CONNECTORS')) tokens.fail('CONNECTORS')
    const subject = tokens.expectOne(
      'STREAMS',
      'TABLES',
      'QUERIES',
      'TOPICS',
      'CONNECTORS',
      'FUNCTIONS',
      'TYPES',
      'PROPERTIES',
      'VARIABLES',
    )
    switch (subject) {
      case 'STREAMS':
      case 'TABLES':
        return {
          kind: 'showSources',
          type: subject === 'STREAMS' ? 'STREAM' : 'TABLE',
          isExtended: tokens.accept('EXTENDED'),
        }
      case 'QUERIES':
        return { kind: 'showQueries', isExtended: tokens.accept('EXTENDED') }
      case 'TOPICS':
        return { kind: 'showTopics', isAll: false, isExtended: tokens.accept('EXTENDED') }
      case 'CONNECTORS':
        return { kind: 'showConnectors', type }
      default:
        return { kind: 'show', subject }
    }
  }

  #describe(): Body {
    const tokens = this.#tokens
    const hasOperand = tokens.isAtName(1) && !tokens.isAt('EXTENDED', 1)
    if (hasOperand && tokens.accept('FUNCTION'))
      return { kind: 'describeFunction', name: tokens.name('a function name').toUpperCase() }
    if (hasOperand && tokens.accept('CONNECTOR'))
      return { kind: 'describeConnector', name: tokens.name('a connector name') }
    // Early releases of ksqlDB put EXTENDED before the name.
    const isExtendedFirst = hasOperand && tokens.accept('EXTENDED')
    const all = tokens.acceptOne('STREAMS', 'TABLES')
    if (all !== undefined)
      return {
        kind: 'describeSources',
        type: all === 'STREAMS' ? 'STREAM' : 'TABLE',
        isExtended: tokens.accept('EXTENDED'),
      }
    return {
      kind: 'describeSource',
      name: tokens.name('a stream or table'),
      isExtended: isExtendedFirst || tokens.accept('EXTENDED'),
    }
  }

  #explain(): Body {
    const tokens = this.#tokens
    if (!this.#isAtQuery() && !tokens.isAt('CREATE') && !tokens.isAt('INSERT'))
      return { kind: 'explainQuery', queryId: this.#queryId() }
    const text = this.#text.slice(tokens.peek().startOffset)
    return { kind: 'explainStatement', statement: this.statement(), text }
  }

  #print(): Body {
    const tokens = this.#tokens
    const topic = this.#writtenName('a topic')
    const isFromBeginning = tokens.accept('FROM', 'BEGINNING')
    const { position } = tokens
    const interval = tokens.acceptOne('INTERVAL', 'SAMPLE') ? tokens.integer('a number of records') : 1
    if (interval === 0) throw new SqlError('invalid-literal', 'The interval must be at least 1.', { position })
    return {
      kind: 'print',
      topic,
      isFromBeginning,
      interval,
      limit: tokens.accept('LIMIT') ? tokens.integer('a number of records') : undefined,
    }
  }

  #assert(): Body {
    const tokens = this.#tokens
    const exists = !tokens.accept('NOT', 'EXISTS')
    const readTimeout = () => (tokens.accept('TIMEOUT') ? parseDuration(tokens) : undefined)
    if (tokens.expectOne('TOPIC', 'SCHEMA') === 'TOPIC') {
      return {
        kind: 'assertTopic',
        topic: this.#writtenName('a topic'),
        exists,
        properties: this.#properties(),
        timeoutMs: readTimeout(),
      }
    }
    const subject = tokens.accept('SUBJECT') ? this.#writtenName('a subject') : undefined
    const id = tokens.accept('ID') ? tokens.integer('a schema id') : undefined
    if (subject === undefined && id === undefined) tokens.fail('SUBJECT or ID')
    return { kind: 'assertSchema', subject, id, exists, timeoutMs: readTimeout() }
  }
}
