import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { ToolError } from './tool-error.ts'
import { workspaceFolder } from './workspace.ts'

export type { Browser, Page }

/** Returns the browser named by OTTLA_CHROMIUM, the system's Chromium, or `undefined` if there is none. */
export function chromiumPath(): string | undefined {
  return process.env.OTTLA_CHROMIUM ?? ['/usr/bin/chromium', '/usr/bin/chromium-browser'].find(existsSync)
}

export function launchBrowser(): Promise<Browser> {
  const executablePath = chromiumPath()
  if (executablePath === undefined) throw new ToolError('no Chromium: install it, or name a browser in OTTLA_CHROMIUM')
  // Use `require` to keep Playwright out of the bundle, because it reads files from its own package.
  const load = createRequire(join(workspaceFolder(), 'tools/rig/package.json'))
  const { chromium } = load('playwright-core') as typeof import('playwright-core')
  return chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-lcd-text'] })
}
