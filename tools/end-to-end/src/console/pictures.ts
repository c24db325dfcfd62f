import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { launchBrowser, runProgram } from '@ottla/rig'
import { withClient } from '../load/with-client.ts'
import { launchWithConsole } from './broker-with-console.ts'
import { runShop } from './shop.ts'

const pictures = [
  { name: 'overview', path: '/', colorScheme: 'light' },
  { name: 'messages', path: '/topic?name=orders&filter=value.total > 100', colorScheme: 'light' },
  { name: 'group', path: '/group?id=billing', colorScheme: 'dark' },
] as const

/** Runs a demo shop against a broker and takes screenshots of the console. */
export async function takePictures({ seconds, into }: { seconds: number; into: string }, say: (line: string) => void) {
  const browser = await launchBrowser()
  const { broker, urlOf } = await launchWithConsole()
  const stop = new AbortController()
  const photograph = async () => {
    // The console samples more often while a page is open.
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 } })
    await page.goto(`${urlOf('console')}/audit`)
    say(`the shop works for ${seconds} s; its console is on ${urlOf('console')}, its broker on ${broker.bootstrap}`)
    await sleep(seconds * 1000)
    for (const { name, path, colorScheme } of pictures) {
      await page.emulateMedia({ colorScheme })
      await page.goto(urlOf('console') + path, { waitUntil: 'networkidle' })
      if (name === 'messages') await page.locator('.row-link').nth(2).click()
      await page
        .locator(name === 'messages' ? '.pairs' : 'canvas')
        .first()
        .waitFor()
      const file = join(into, `console-${name}.png`)
      await page.screenshot({ path: file })
      await runProgram('pngquant', ['--force', '--ext', '.png', '--nofs', '128', file]).then(
        () => say(file),
        (error: Error) => say(`${file}, which pngquant could not make smaller: ${error.message}`),
      )
    }
  }
  try {
    await withClient(broker.bootstrap, (client) =>
      Promise.all([runShop(client, seconds, stop.signal), photograph().finally(() => stop.abort())]),
    )
  } finally {
    await browser.close()
    await broker.dispose()
  }
}
