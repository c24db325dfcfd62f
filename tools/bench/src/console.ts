import { succeeded } from '@ottla/client'
import { type Browser, ConsoleProcess, cpuSecondsOf, launchBrowser, memoryOf } from '@ottla/rig'
import { type Contestant, withContestants } from './contest.ts'
import type { CommonOptions } from './options.ts'
import type { Column, Measures, Round } from './report.ts'

export interface ConsoleOptions extends CommonOptions {
  /** The number of topics, and also of groups. */
  readonly count: number
}

export const consoleColumns: readonly Column[] = [
  { measure: 'paintMs', title: 'first paint ms', digits: 0, better: 'less' },
  { measure: 'timesBlank', title: 'times a bare page', digits: 1, better: 'less' },
  { measure: 'kilobytes', title: 'KB with charts', digits: 0, better: 'less' },
  { measure: 'cpuMs', title: 'console CPU ms', digits: 0, better: 'less' },
  { measure: 'residentMb', title: 'console MB', digits: 0, better: 'less' },
]

const AT_ONCE = 500
const pages = { overview: '/', topics: '/topics', groups: '/groups', 'topics, searched': '/topics?q=77&sort=-lag' }

/**
 * A browser script that records when the text of the first table cell was painted or, on a plain-text page, when its
 * text was.
 */
const NOTE_PAINT = `window.painted = new Promise((resolve) => {
  new PerformanceObserver((list) => resolve(list.getEntries()[0].renderTime)).observe({ type: 'element' })
  const observer = new MutationObserver(() => {
    const holder = document.querySelector('tbody td, body > pre')
    if (!holder) return
    observer.disconnect()
    holder.setAttribute('elementtiming', 'first')
  })
  observer.observe(document, { childList: true, subtree: true })
})`

const TRANSFERRED = `performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)`

/** Measures the time from a cold navigation in Chromium until the first rows are painted. */
export async function benchConsole(options: ConsoleOptions, onRound: (round: Round) => void): Promise<void> {
  await withContestants(options, async (contestants) => {
    for (const contestant of contestants) {
      await fill(contestant, options.count)
      const served = await ConsoleProcess.start(contestant.target.bootstrap)
      const browser = await launchBrowser()
      try {
        const { groups } = (await (await fetch(`${served.url}/api/overview`)).json()) as { groups: number }
        if (!(groups >= options.count)) throw new Error(`the console sees ${groups} groups:\n${served.output}`)
        for (let round = 0; round < options.rounds; round++) {
          for (const [row, path] of Object.entries(pages)) {
            onRound({ row, broker: contestant.name, measures: await measurePage(browser, served, path) })
          }
        }
      } finally {
        await browser.close()
        await served.stop()
      }
    }
  })
}

async function fill({ client }: Contestant, count: number): Promise<void> {
  for (let first = 0; first < count; first += AT_ONCE) {
    const numbers = Array.from({ length: Math.min(AT_ONCE, count - first) }, (_, index) => first + index)
    const places = numbers.map((number) => ({ topic: `bench.console.topic-${number}`, partition: 0 }))
    succeeded(await client.admin.topics.create(places.map(({ topic }) => ({ name: topic, partitions: 1 }))))
    await client.admin.partitions.offsets(places.map((place) => ({ ...place, at: 'latest' })))
    await Promise.all(
      places.map((place) => client.admin.groups.commit(`reader-of-${place.topic}`, [{ ...place, offset: 0 }])),
    )
    await client.produce(places[0]!.topic, [{ value: 'unread' }])
  }
}

async function measurePage(browser: Browser, served: ConsoleProcess, path: string): Promise<Measures> {
  const page = await browser.newPage()
  try {
    await page.addInitScript(NOTE_PAINT)
    const paint = async (address: string) => {
      await page.goto(served.url + address)
      return page.evaluate<number>('painted')
    }
    // Warm up the browser's renderer process with URLs that load none of the page's assets.
    await paint('/api/session?first')
    const blankMs = await paint('/api/session')
    const before = await cpuSecondsOf(served.pid)
    const paintMs = await paint(path)
    const cpuMs = ((await cpuSecondsOf(served.pid)) - before) * 1000
    if (path === '/') await page.locator('canvas').first().waitFor()
    const kilobytes = (await page.evaluate<number>(TRANSFERRED)) / 1000
    const residentMb = (await memoryOf(served.pid)).residentBytes / 1e6
    return { paintMs, timesBlank: paintMs / blankMs, kilobytes, cpuMs, residentMb }
  } finally {
    await page.close()
  }
}
