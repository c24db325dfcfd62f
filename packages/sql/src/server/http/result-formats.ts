import type { IncomingMessage } from 'node:http'
import type { MaybePromise } from '@ottla/streams'
import { type Column, formatColumns } from '../../catalog/source.ts'
import { createRestRowWriter } from '../../formats/rest-json.ts'
import { createRestProtobufWriter } from '../../formats/rest-protobuf.ts'
import { formatType } from '../../types/sql-type.ts'
import type { Row } from '../../types/value.ts'
import type { QueryEnding, ResultHeader } from '../queries/query-sink.ts'
import { ServiceError } from '../service-error.ts'

/** Turns the results of one query into the parts of a response. */
export interface ResultEncoder {
  readonly header: string
  /** The text that an idle push query sends to keep its connection open, if the format has one. */
  readonly keepAlive?: string
  row(row: Row, isTombstone: boolean): string
  end(ending: QueryEnding): string
  error(body: object): string
}

export interface ResultFormat {
  readonly type: string
  readonly canPrint: boolean
  /** Whether `open` returns a promise. */
  readonly isAsync?: true
  open(header: ResultHeader): MaybePromise<ResultEncoder>
}

export const KSQL_JSON = 'application/vnd.ksql.v1+json'
export const DELIMITED = 'application/vnd.ksqlapi.delimited.v1'

interface Layout {
  readonly writeRow: (row: Row) => string
  /** The JSON of the header's fields, without the query id. */
  readonly schema: string
  readonly namesAndTypes: string
}

const layouts = new WeakMap<readonly Column[], Layout>()

export function layoutOf(columns: readonly Column[]): Layout {
  let layout = layouts.get(columns)
  if (layout === undefined) {
    const namesAndTypes = {
      columnNames: columns.map(({ name }) => name),
      columnTypes: columns.map(({ type }) => formatType(type)),
    }
    layout = {
      writeRow: createRestRowWriter(columns),
      schema: `"schema":${JSON.stringify(formatColumns(columns))}`,
      namesAndTypes: JSON.stringify(namesAndTypes).slice(1, -1),
    }
    layouts.set(columns, layout)
  }
  return layout
}

/**
 * The format of `/query`: a JSON array with one element on each line. Clients read it line by line, so a row of a push
 * query is sent with its comma and line feed, before the server knows whether another element follows.
 */
function encodeElements(
  { kind, queryId }: ResultHeader,
  schema: string,
  writeFields: (row: Row) => string,
): ResultEncoder {
  const [before, after] = kind === 'push' ? ['', ',\n'] : [',\n', '']
  return {
    header: `[{"header":{"queryId":${JSON.stringify(queryId)},${schema}}}${after}`,
    keepAlive: '\n',
    row: (row, isTombstone) =>
      `${before}{"row":{${writeFields(row)}${isTombstone ? ',"tombstone":true' : ''}}}${after}`,
    end: (ending) =>
      ending === undefined && kind !== 'push' ? ']' : `${before}{"finalMessage":"${ending ?? 'Query Completed'}"}]`,
    error: (body) => `${before}${JSON.stringify({ errorMessage: body })}]`,
  }
}

export const elementsFormat: ResultFormat = {
  type: KSQL_JSON,
  canPrint: true,
  open(header) {
    const { schema, writeRow } = layoutOf(header.columns)
    return encodeElements(header, schema, (row) => `"columns":${writeRow(row)}`)
  },
}

const protobufFormat: ResultFormat = {
  type: 'application/vnd.ksql.v1+protobuf',
  canPrint: false,
  isAsync: true,
  async open(header) {
    const { protoSchema, write } = await createRestProtobufWriter(header.columns)
    const schema = `${layoutOf(header.columns).schema},"protoSchema":${JSON.stringify(protoSchema)}`
    return encodeElements(header, schema, (row) => `"protobufBytes":"${write(row)}"`)
  },
}

const delimitedFormat: ResultFormat = {
  type: DELIMITED,
  canPrint: true,
  open({ queryId, columns }) {
    const { namesAndTypes, writeRow } = layoutOf(columns)
    return {
      header: `{"queryId":${JSON.stringify(queryId)},${namesAndTypes}}\n`,
      row: (row, isTombstone) => (isTombstone ? '' : `${writeRow(row)}\n`),
      end: () => '',
      error: (body) => `${JSON.stringify(body)}\n`,
    }
  },
}

const arrayFormat: ResultFormat = {
  type: 'application/json',
  canPrint: false,
  open({ queryId, columns }) {
    const { namesAndTypes, writeRow } = layoutOf(columns)
    return {
      header: `[{"queryId":${JSON.stringify(queryId)},${namesAndTypes}}`,
      row: (row, isTombstone) => (isTombstone ? '' : `,${writeRow(row)}`),
      end: () => ']',
      error: (body) => `,${JSON.stringify(body)}]`,
    }
  },
}

const streamFormats = [delimitedFormat, arrayFormat, { ...elementsFormat, canPrint: false }, protobufFormat]
const queryFormats = [elementsFormat, { ...elementsFormat, type: 'application/json' }, protobufFormat, delimitedFormat]

/** Returns the format for an `Accept` header. `application/json` means another layout on each of the two endpoints. */
export function chooseFormat(endpoint: 'query' | 'query-stream', accept: string | undefined): ResultFormat {
  const formats = endpoint === 'query' ? queryFormats : streamFormats
  const exact = accept === undefined ? formats[0] : formats.find((format) => format.type === accept)
  if (exact !== undefined) return exact
  const type = chooseType(
    formats.map((format) => format.type),
    accept,
  )
  return formats.find((format) => format.type === type)!
}

/**
 * Returns whether each row must be an HTTP/2 frame of its own. Several of ksqlDB's clients parse each frame as one row,
 * instead of splitting the response into lines.
 */
export function needsFrames({ type }: ResultFormat, { httpVersionMajor }: IncomingMessage): boolean {
  return type === DELIMITED && httpVersionMajor === 2
}

/** Returns the offered media type that the client prefers. The first one is the default. */
export function chooseType(offered: readonly string[], accept: string | undefined): string {
  if (!accept || accept === '*/*') return offered[0]!
  const ranges = accept
    .toLowerCase()
    .split(',')
    .map((range) => ({
      type: range.split(';', 1)[0]!.trim(),
      quality: Number(/;\s*q=([\d.]+)/.exec(range)?.[1] ?? 1),
    }))
  for (const { type, quality } of ranges.sort((a, b) => b.quality - a.quality)) {
    const match = type === '*/*' || type === 'application/*' ? offered[0] : offered.find((one) => one === type)
    if (match !== undefined && quality > 0) return match
  }
  throw new ServiceError('notAcceptable', `This endpoint responds with ${offered.join(', ')}.`)
}
