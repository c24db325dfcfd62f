import Table from 'cli-table3'
import { median } from './statistics.ts'

/** One broker's measurements from one repetition of one benchmark. Unavailable measurements are omitted. */
export type Measures = Readonly<Record<string, number | undefined>>

export interface Round {
  readonly row: string
  readonly broker: string
  readonly measures: Measures
}

export interface Column {
  readonly measure: string
  readonly title: string
  readonly digits: number
  /**
   * Whether a higher or a lower value is better. Ratios are oriented so that above 1 means better than the broker used
   * for comparison.
   */
  readonly better: 'more' | 'less'
}

export interface Summary {
  readonly row: string
  readonly broker: string
  readonly rounds: number
  readonly median: Record<string, number>
  /**
   * For each measure, the ratio of this broker's result to that of the last broker in the same benchmark, as the median
   * over all rounds. Above 1 is better.
   */
  readonly ratio?: Record<string, number>
  /** The same ratios against each of the other contestants, by name. Only `compareFirstWithEach` sets them. */
  readonly ratios?: Record<string, Record<string, number>>
}

/** Summarizes the rounds. If `hasPeer` is set, the other brokers are compared with the last one. */
export function summarize(rounds: readonly Round[], columns: readonly Column[], hasPeer = true): Summary[] {
  const rows = [...new Set(rounds.map(({ row }) => row))]
  const brokers = [...new Set(rounds.map(({ broker }) => broker))]
  const peer = hasPeer && brokers.length > 1 ? brokers.at(-1) : undefined
  return rows.flatMap((row) => {
    const taking = brokers.filter((broker) => roundsOf(rounds, row, broker).length > 0)
    const summaries = taking.map((broker) => summarizeOne(rounds, columns, row, broker))
    if (peer === undefined || !rounds.some((round) => round.row === row && round.broker === peer)) return summaries
    return summaries.map((summary) =>
      summary.broker === peer
        ? summary
        : { ...summary, ratio: ratiosOf(roundsOf(rounds, row, summary.broker), roundsOf(rounds, row, peer), columns) },
    )
  })
}

/** Summarizes the rounds, and compares the first contestant of each benchmark with each of the others. */
export function compareFirstWithEach(rounds: readonly Round[], columns: readonly Column[]): Summary[] {
  return summarize(rounds, columns, false).map((summary, _index, all) => {
    const [first, ...others] = all.filter(({ row }) => row === summary.row)
    if (summary !== first) return summary
    const own = roundsOf(rounds, first.row, first.broker)
    const ratios = others.map(({ row, broker }) => [broker, ratiosOf(own, roundsOf(rounds, row, broker), columns)])
    return { ...summary, ratios: Object.fromEntries(ratios) }
  })
}

export function renderSummaries(summaries: readonly Summary[], columns: readonly Column[]): string {
  const table = new Table({
    head: ['', 'program', ...columns.map(({ title }) => title)],
    style: { head: [], border: [], compact: true },
    colAligns: ['left', 'left', ...columns.map(() => 'right' as const)],
  })
  for (const { row, broker, median: values, ratio, ratios = {} } of summaries) {
    table.push([row, broker, ...columns.map(({ measure, digits }) => formatted(values[measure], digits))])
    if (ratio !== undefined) table.push(['', '  ahead by', ...columns.map(({ measure }) => times(ratio[measure]))])
    for (const [peer, each] of Object.entries(ratios))
      table.push(['', `  ahead of ${peer}`, ...columns.map(({ measure }) => times(each[measure]))])
  }
  return `${table.toString()}\n`
}

function summarizeOne(rounds: readonly Round[], columns: readonly Column[], row: string, broker: string): Summary {
  const own = roundsOf(rounds, row, broker)
  const entries = columns.flatMap(({ measure }) => {
    const values = own.map(({ measures }) => measures[measure]).filter((value) => value !== undefined)
    return values.length === 0 ? [] : [[measure, median(values)] as const]
  })
  return { row, broker, rounds: own.length, median: Object.fromEntries(entries) }
}

/** Computes ratios per round, because only runs of the same round shared the same machine load. */
function ratiosOf(own: readonly Round[], peer: readonly Round[], columns: readonly Column[]): Record<string, number> {
  const entries = columns.flatMap(({ measure, better }) => {
    const ratios = own.flatMap(({ measures }, index) => {
      const [mine, theirs] = [measures[measure], peer[index]?.measures[measure]]
      if (mine === undefined || theirs === undefined) return []
      return [better === 'more' ? mine / theirs : theirs / mine]
    })
    return ratios.length === 0 ? [] : [[measure, median(ratios)] as const]
  })
  return Object.fromEntries(entries)
}

function roundsOf(rounds: readonly Round[], row: string, broker: string): Round[] {
  return rounds.filter((round) => round.row === row && round.broker === broker)
}

function formatted(value: number | undefined, digits: number): string {
  if (value === undefined) return '-'
  return value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits })
}

function times(ratio: number | undefined): string {
  return ratio === undefined || !Number.isFinite(ratio) ? '' : `${ratio.toFixed(2)}x`
}
