import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { alertRules, runbooksPage } from './alerts.ts'
import { apisPage } from './apis-page.ts'
import { configPage } from './config-page.ts'
import { dashboardFiles } from './dashboards.ts'
import { metricsPage } from './metrics-page.ts'

const PAGES: Readonly<Record<string, (root: string) => string>> = {
  'docs/reference/apis.md': apisPage,
  'docs/reference/config.md': configPage,
  'docs/reference/metrics.md': metricsPage,
  'deploy/monitoring/alerts.yml': alertRules,
  'docs/broker/runbooks.md': runbooksPage,
  ...dashboardFiles,
}

/** Writes the generated files, or with `--check` lists the stale ones. Returns the exit code. */
export function main(root: string, args: readonly string[]): number {
  let stale = 0
  for (const [path, page] of Object.entries(PAGES)) {
    const file = join(root, path)
    const content = page(root)
    if (existsSync(file) && readFileSync(file, 'utf8') === content) continue
    if (args.includes('--check')) {
      stale++
      console.log(`${path} is not current: run pnpm --filter @ottla/broker generate`)
      continue
    }
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, content)
    console.log(`wrote ${path}`)
  }
  return stale === 0 ? 0 : 1
}
