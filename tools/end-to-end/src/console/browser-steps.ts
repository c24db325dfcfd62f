import { type Browser, chromiumPath, launchBrowser, type Page } from '@ottla/rig'
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest'

export const WITHIN = { timeout: 120_000, interval: 100 }

export const hasBrowser = chromiumPath() !== undefined
if (!hasBrowser) console.warn('skipped: the tests of the console need Chromium')

/** The browser tab that the tests of one file share. */
export let page: Page

/** Opens `page` for the current suite. A test fails on an uncaught error, an alert or a Content Security Policy violation. */
export function useBrowser(): void {
  let browser: Browser
  let faults: string[]
  beforeAll(async () => {
    browser = await launchBrowser()
    page = await browser.newPage()
    page.setDefaultTimeout(WITHIN.timeout)
    page.on('pageerror', (error) => faults.push(String(error.stack)))
    page.on('dialog', (alert) => faults.push(`alert: ${alert.message()}`))
    page.on('console', (line) => /Content Security Policy|Trusted/.test(line.text()) && faults.push(line.text()))
  })
  beforeEach(() => {
    faults = []
  })
  afterEach(() => expect(faults).toEqual([]))
  afterAll(() => browser?.close())
}

export const sees = (text: string | RegExp) => page.getByText(text).first().waitFor()
export const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
export const follow = (name: string) => page.getByRole('link', { name, exact: true }).first().click()
export const dialog = (): ReturnType<Page['getByRole']> => page.getByRole('dialog')
export const textOf = async (selector: string) => (await page.locator(selector).allInnerTexts()).join('\n')
export const rows = () => page.locator('main tbody tr').allInnerTexts()
export const expectRows = (...parts: string[]) =>
  expect.poll(rows, WITHIN).toEqual(parts.map((part) => expect.stringContaining(part)))

/** Opens a dialog by its button, fills fields by their names, and submits it. */
export async function submit(action: string, fields: Record<string, string> = {}): Promise<void> {
  await press(action)
  if (/^(Write message|Edit and write)$/.test(action)) await dialog().getByLabel('Value format').waitFor()
  for (const [name, value] of Object.entries(fields)) {
    const field = dialog().locator(`[name="${name}"]`)
    if (name === 'file') await field.setInputFiles(value)
    else if (name.endsWith('Format')) await field.selectOption(value)
    else await field.fill(value)
  }
  await dialog().locator('[type=submit]').click()
}

export async function done(action: string, fields?: Record<string, string>): Promise<void> {
  await submit(action, fields)
  await expect.poll(() => dialog().allInnerTexts(), WITHIN).toEqual([])
}
