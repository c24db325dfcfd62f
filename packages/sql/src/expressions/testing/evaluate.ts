/** Runs expressions for tests, without a query around them. */
import { FunctionCatalog } from '../../functions/catalog.ts'
import type { Expression, ExpressionOf } from '../../syntax/expression.ts'
import { parseStatement } from '../../syntax/parse-statement.ts'
import { formatType } from '../../types/sql-type.ts'
import { formatValue } from '../../types/text.ts'
import type { Value } from '../../types/value.ts'
import { bindAggregate, bindExpression, bindTableFunction } from '../bind.ts'
import { compileAggregate, compileExpression, compileStrict, compileTableFunction } from '../compile.ts'
import type { Scope } from '../scope.ts'

/** The names of columns, and a constant SQL expression for the type and value of each. */
export type Columns = Readonly<Record<string, string>>

export function parseExpression(sql: string): Expression {
  const statement = parseStatement({ text: `INSERT INTO t VALUES (\n${sql});`, position: { line: 0, column: 1 } })
  if (statement.kind !== 'insertValues') throw new Error(`${sql} is not an expression`)
  return statement.values[0]!
}

/** Plans are stored as JSON, so every test runs a copy that has been through it. */
const store = <T>(bound: T): T => JSON.parse(JSON.stringify(bound))

export class Evaluator {
  /** The messages of the failures that were reported for rows. */
  readonly errors: string[] = []
  readonly environment

  constructor(functions = new FunctionCatalog(), settings: Record<string, string> = {}) {
    const onError = (error: Error) => void this.errors.push(error.message)
    this.environment = { functions, settings, now: () => Date.UTC(2024, 1, 29, 12), random: () => 0.5, onError }
  }

  /** Returns the result as CAST formats it. */
  evaluate(sql: string, columns: Columns = {}): string {
    const { bound, row } = this.bind(sql, columns)
    const value = compileExpression(bound, this.environment)(row)
    return bound.type === undefined ? 'null' : formatValue(value, bound.type)
  }

  typeOf(sql: string, columns: Columns = {}): string {
    return formatType(this.bind(sql, columns).bound.type!)
  }

  bind(sql: string, columns: Columns = {}) {
    const { scope, row } = this.#createRow(columns)
    return { bound: store(bindExpression(parseExpression(sql), scope, this.environment.functions)), row }
  }

  explode(sql: string): string[] {
    const bound = store(bindTableFunction(parseCall(sql), () => undefined, this.environment.functions))
    return compileTableFunction(bound, this.environment)([]).map((value) => formatValue(value, bound.type))
  }

  /** Compiles an aggregate over the column X, whose values are the elements of the SQL array `values`. */
  prepareAggregate(sql: string, values: string) {
    const { scope } = this.#createRow({ X: `${values}[1]` })
    const bound = store(bindAggregate(parseCall(sql), scope, this.environment.functions))
    const aggregate = compileAggregate(bound, this.environment)
    const rows = (this.#createRow({ X: values }).row[0] as Value[]).map((value) => [value])
    const fold = (part: Value[][]) => part.reduce<Value>((state, row) => aggregate.add(state, row), aggregate.init())
    return { bound, aggregate, rows, fold, format: (state: Value) => formatValue(aggregate.result(state), bound.type) }
  }

  aggregate(sql: string, values: string): string {
    const { rows, fold, format } = this.prepareAggregate(sql, values)
    return format(fold(rows))
  }

  #createRow(columns: Columns): { scope: Scope; row: Value[] } {
    const names = Object.keys(columns)
    const bounds = Object.values(columns).map((sql) =>
      bindExpression(parseExpression(sql), () => undefined, this.environment.functions),
    )
    const scope: Scope = (node) => {
      const index = node.kind === 'column' ? names.indexOf(node.name) : -1
      return index < 0 ? undefined : { index, type: bounds[index]!.type!, isTimeColumn: names[index] === 'ROWTIME' }
    }
    return { scope, row: bounds.map((bound) => compileStrict(bound, this.environment)([])) }
  }
}

function parseCall(sql: string): ExpressionOf<'call'> {
  return parseExpression(sql) as ExpressionOf<'call'>
}

/** Splits lines of the form `left ==> right`. */
export function readTable(text: string): [string, string][] {
  return text
    .trim()
    .split(/\n\s*/)
    .map((line) => line.split(/ ==> ?/) as [string, string])
}
