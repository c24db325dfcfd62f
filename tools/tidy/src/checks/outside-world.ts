import type { Check, Finding } from '../finding.ts'
import { importsOf, isTest, withoutComments } from '../tree.ts'

const modules =
  /^(node:)?(fs|fs\/promises|net|dgram|child_process|worker_threads|timers|timers\/promises|os|http|https|tls)$/
const globals = [
  { pattern: /\bDate\.now\b|\bnew Date\(\)/, instead: 'take a Clock' },
  { pattern: /\bperformance\.now\b/, instead: 'take a Clock' },
  { pattern: /\bMath\.random\b/, instead: 'take a Random' },
  { pattern: /\b(setTimeout|setInterval)\(/, instead: 'take a Clock' },
  { pattern: /\bcrypto\.random|\brandomBytes\(|\brandomUUID\(/, instead: 'take a Random' },
  { pattern: /\bprocess\.env\b/, instead: 'read settings in apps and pass them in' },
  { pattern: /\bconsole\.\w+\(/, instead: 'take a Logger' },
]

/**
 * Checks that packages access time, randomness, files and sockets only through the platform, so that simulations are
 * replayable.
 */
export const outsideWorld: Check = {
  name: 'outside world only in platform/node, apps and tools',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    for (const file of tree.handwritten()) {
      if (!file.path.startsWith('packages/') || isTest(file.path)) continue
      // Test helpers, connectors and the loaders of plug-ins may access the real system.
      if (
        /^packages\/(platform\/src\/node|connect\/src\/(connectors|node)|sql\/src\/node|[^/]+\/src\/testing)\//.test(
          file.path,
        )
      )
        continue
      if (/^packages\/(app-kit|connectors|connect-databases|testing)\//.test(file.path)) continue
      // The console page runs in the browser.
      if (file.path.startsWith('packages/console-page/')) continue
      // Fastify listens with Node's HTTP server, and WebSocket upgrades need its classes.
      if (file.path === 'packages/http-server/src/websockets.ts') continue
      for (const { specifier, line, isType } of importsOf(file)) {
        if (!isType && modules.test(specifier)) {
          findings.push({ file: file.path, line, message: `imports ${specifier}: take it from the platform` })
        }
      }
      const text = withoutComments(file.text).split('\n')
      text.forEach((content, index) => {
        for (const { pattern, instead } of globals) {
          if (pattern.test(content)) {
            findings.push({ file: file.path, line: index + 1, message: `${content.trim()}: ${instead}` })
          }
        }
      })
    }
    return findings
  },
}
