import type { Page } from '@ottla/console/api'
import type { HeadlessConsole } from '@ottla/console/headless'
import { parseDuration } from '@ottla/operations'
import type { Clock } from '@ottla/platform'
import { UsageError, utcTimeMs } from '@ottla/record-io'
import { z } from 'zod'
import type { ToolResult } from './bounded-result.ts'

export interface ToolContext {
  readonly operations: HeadlessConsole
  readonly clock: Clock
  /** Aborts when the client cancels the call or disconnects, or when the call has run for too long. */
  readonly signal: AbortSignal
  readonly resultBytesMax: number
  readonly hasMasks: boolean
}

export interface Tool<Shape extends z.ZodRawShape = z.ZodRawShape> {
  readonly name: string
  /** The text from which a model decides when and how to call the tool. */
  readonly description: string
  readonly input: Shape
  /** How the tool changes the cluster. It is absent if the tool only reads. */
  readonly effect?: 'adds' | 'destroys'
  /** Whether the tool reads from a snapshot of the cluster, which the server then takes just before the call. */
  readonly needsSnapshot?: boolean
  run(input: z.output<z.ZodObject<Shape>>, context: ToolContext): Promise<ToolResult>
}

/** Declares a tool, and infers the type of its input. */
export function tool<Shape extends z.ZodRawShape>(declared: Tool<Shape>): Tool {
  return declared as Tool
}

export const name = z.string().min(1)
export const index = z.number().int().min(0)
/** The value of a setting. Models often send a number or a boolean in place of its string. */
export const settingValue = z.union([z.string(), z.number(), z.boolean()])

/** The inputs of a tool that returns a list in pages. */
export const paging = {
  search: z.string().max(1_000).optional().describe('Only rows that contain all of these words'),
  page: index.optional().describe('The page of 50 rows, counted from 0'),
}

/** Returns the input for the column by which a list is sorted. */
export function sorting(...columns: [string, ...string[]]) {
  const choices = columns.flatMap((column) => [column, `-${column}`])
  return z.enum(choices).optional().describe('The column to sort by; a leading - puts the largest first')
}

/** Converts a tool's paging inputs to those of the console's lists. */
export function listing(input: { search?: string | undefined; sort?: string | undefined; page?: number | undefined }) {
  return { q: input.search, sort: input.sort, page: input.page }
}

/** Converts a page of one of the console's lists to a result, with a note if there are other pages. */
export function pageResult({ rows, total, page, size }: Page<object>, noun: string) {
  const [first, last] = [page * size + 1, page * size + rows.length]
  const next = last < total ? `Pass page=${page + 1} for the next ones.` : 'This is the last page.'
  const notes = rows.length < total ? [`The list was cut to ${noun} ${first} to ${last} of ${total}. ${next}`] : []
  return { rows: rows.map(withoutTrend), total, notes }
}

/** Removes the data of the small chart that the console draws in each row. */
export function withoutTrend(row: object): object {
  return { ...row, trend: undefined }
}

/**
 * Parses an ISO 8601 time, or a duration before now such as `-1h`, to milliseconds since the epoch. `alternatives` lists
 * the input's other values for the error message.
 */
export function parseTime(text: string, clock: Clock, alternatives: string): number {
  const agoMs = text.startsWith('-') ? parseDuration(text.slice(1)) : undefined
  const timeMs = agoMs === undefined ? utcTimeMs(text) : Math.floor(clock.now() - agoMs)
  if (timeMs === undefined) {
    throw new UsageError(`'${text}' is not ${alternatives}, or a time such as 2026-01-31T12:00:00Z or -2h`)
  }
  return Math.max(0, timeMs)
}
