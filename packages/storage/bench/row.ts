/** One row of the result table. */
export interface Row {
  readonly name: string
  readonly unit: string
  readonly ours: number
  /** The result of the baseline loop, which `bareIs` describes. */
  readonly bare?: number
  readonly ratio?: number
  readonly bareIs?: string
  /** A description of the performance target. Absent for a result that is only informational. */
  readonly aim?: string
  readonly isMet?: boolean
  /** User and system CPU seconds per GB. Set only by throughput benchmarks. */
  readonly oursCpu?: number
  readonly bareCpu?: number
}

export interface Bench {
  readonly folder: string
  /** The module that worker threads load. */
  readonly taskModule: URL
  readonly rounds: number
  readonly isWanted: (name: string) => boolean
  readonly onRow: (row: Row) => void
}

export type Section = (bench: Bench) => Promise<void>

/** The measurements of one round. */
export interface Used {
  readonly bytes: number
  readonly wallMs: number
  readonly cpuMs: number
}

export async function measure(work: () => Promise<number>): Promise<Used> {
  const cpu = process.cpuUsage()
  const started = performance.now()
  const bytes = await work()
  const wallMs = performance.now() - started
  const { user, system } = process.cpuUsage(cpu)
  return { bytes, wallMs, cpuMs: (user + system) / 1000 }
}

export type Sides<Name extends string> = Readonly<Record<Name, () => Promise<Used>>>

/** Alternates between the variants, so that background load affects them equally. An extra first round warms up. */
export async function inTurn<Name extends string>(sides: Sides<Name>, rounds: number): Promise<Record<Name, Used[]>> {
  const names = Object.keys(sides) as Name[]
  const used = Object.fromEntries(names.map((name) => [name, [] as Used[]])) as Record<Name, Used[]>
  for (const name of names) await sides[name]()
  for (let round = 0; round < rounds; round += 1) {
    names.push(names.shift()!)
    for (const name of names) used[name].push(await sides[name]())
  }
  return used
}

/** A performance target: a fraction of the baseline loop's throughput, or an absolute rate in MB/s. */
export type Aim = { readonly share: number } | { readonly mbPerSecond: number }

/** Measures the throughput of Ottla and of the baseline loop, and reports both in one row of the result table. */
export async function rateRow(
  bench: Bench,
  row: { name: string; bareIs: string; aim?: Aim | undefined },
  sides: Sides<'ours' | 'bare'>,
): Promise<void> {
  const { ours, bare } = await inTurn(sides, bench.rounds)
  bench.onRow(comparison(row, ours, bare))
}

/**
 * Builds the result table's row for a throughput benchmark. The ratio of Ottla to the baseline is the median of the
 * ratios of the individual rounds, so that it compares measurements taken close together in time.
 */
export function comparison(
  { name, bareIs, aim }: { name: string; bareIs: string; aim?: Aim | undefined },
  ours: readonly Used[],
  bare: readonly Used[],
): Row {
  const rateOf = ({ bytes, wallMs }: Used) => bytes / wallMs / 1000
  const cpuOf = ({ bytes, cpuMs }: Used) => cpuMs / 1000 / (bytes / 1e9)
  const row = {
    name,
    unit: 'MB/s',
    ours: median(ours.map(rateOf)),
    bare: median(bare.map(rateOf)),
    ratio: median(ours.map((used, round) => rateOf(used) / rateOf(bare[round]!))),
    bareIs,
    oursCpu: median(ours.map(cpuOf)),
    bareCpu: median(bare.map(cpuOf)),
  }
  return { ...row, ...(aim === undefined ? {} : judged(row, aim)) }
}

function judged({ ours, ratio }: { ours: number; ratio: number }, aim: Aim): { aim: string; isMet: boolean } {
  if ('share' in aim) return { aim: `${(aim.share * 100).toFixed(0)}% of it`, isMet: ratio >= aim.share }
  return { aim: `${aim.mbPerSecond} MB/s`, isMet: ours >= aim.mbPerSecond }
}

export function median(values: readonly number[]): number {
  return [...values].sort((left, right) => left - right)[Math.floor(values.length / 2)]!
}

export function render(rows: readonly Row[], loadAverage: number): string {
  const cells = [
    ['', 'ours', 'bare', 'ratio', 'CPU s/GB', 'bare', 'aim', ''],
    ...rows.map((row) => [
      row.name,
      `${figure(row.ours)} ${row.unit}`,
      row.bare === undefined ? '' : `${figure(row.bare)} ${row.unit}`,
      row.ratio === undefined ? '' : `${(row.ratio * 100).toFixed(0)}%`,
      row.oursCpu?.toFixed(2) ?? '',
      row.bareCpu?.toFixed(2) ?? '',
      row.aim ?? '',
      row.isMet === undefined ? '' : row.isMet ? 'met' : 'MISSED',
    ]),
  ]
  const widths = cells[0]!.map((_, column) => Math.max(...cells.map((line) => line[column]!.length)))
  const lines = cells.map((line) =>
    line
      .map((cell, column) =>
        column === 0 || column > 5 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!),
      )
      .join('  ')
      .trimEnd(),
  )
  const notes = [...new Set(rows.flatMap(({ bareIs }) => bareIs ?? []))].map((bareIs) => {
    const { name } = rows.find((row) => row.bareIs === bareIs)!
    return `  bare of "${name}": ${bareIs}`
  })
  return `${[...lines, '', ...notes, `load average ${loadAverage.toFixed(1)}`].join('\n')}\n`
}

function figure(value: number): string {
  return value.toFixed(value < 100 ? 1 : 0)
}
