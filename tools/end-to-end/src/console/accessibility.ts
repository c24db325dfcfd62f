import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Page } from '@ottla/rig'

/** If set, each inspected view is saved as a screenshot in this directory. */
const screenshots = process.env.OTTLA_CONSOLE_SCREENSHOTS

const looks = [
  { colorScheme: 'dark', width: 380 },
  { colorScheme: 'light', width: 1280 },
] as const

const RUN_AXE = `axe.run({ resultTypes: ['violations'], preload: false }).then(({ violations }) => violations
  .filter(({ impact }) => impact === 'serious' || impact === 'critical')
  .map(({ id, nodes }) => id + ': ' + nodes[0].html.slice(0, 120) + ' ' + nodes[0].failureSummary))`

/**
 * Runs axe-core on the current view, in the light theme on a desktop and in the dark theme on a phone. Returns its
 * serious and critical findings, and reports a page that is wider than the window.
 */
export async function inspectView(page: Page, name: string): Promise<string[]> {
  // `waitForFunction` would evaluate a string in the page, which the console's content security policy forbids.
  await page.locator('.loading').first().waitFor({ state: 'detached' })
  if (await page.evaluate("typeof axe === 'undefined'")) {
    await page.evaluate(`${readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')};0`)
  }
  const findings: string[] = []
  for (const { colorScheme, width } of looks) {
    await page.setViewportSize({ width, height: 800 })
    await page.emulateMedia({ colorScheme })
    const found = await page.evaluate<string[]>(RUN_AXE)
    if ((await page.evaluate<number>('document.documentElement.scrollWidth')) > width) found.push('too wide')
    findings.push(...found.map((finding) => `${name} (${colorScheme}, ${width}): ${finding}`))
    const file = `${name.replace(/\W+/g, '-')}-${colorScheme}-${width}.png`
    if (screenshots) await page.screenshot({ path: join(screenshots, file) })
  }
  return findings
}
