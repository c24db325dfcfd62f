/**
 * Bundles the CLI: the commands go to `dist/ottla.js` with chunks in `dist/ottla`, and the broker to
 * `dist/broker/script.js`. `--broker-only` leaves out the commands and the companions.
 */
// @boundaries-ignore Imported by relative path, because npm builds a git clone in which the workspace is not installed.
import { brokerSupport, bundleApp } from '../../packages/app-kit/bundle.mjs'

// The worker threads share chunks with the commands, so that the connectors are bundled only once.
const threads = {
  'ottla/rest-thread': 'src/rest-thread-main.ts',
  'ottla/connect-task': '../connect-worker/src/connect-task-main.ts',
  'ottla/connect-thread': 'src/connect-thread-main.ts',
  'ottla/sql-thread': 'src/sql-thread-main.ts',
  'ottla/tables-thread': 'src/tables-thread-main.ts',
  'ottla/console-thread': 'src/console-thread-main.ts',
}

const commands = [
  { format: 'modules', entries: { ottla: 'src/main.ts', ...threads }, chunks: 'ottla', withConsolePage: true },
  { format: 'cachedScript', entries: { 'ottla/quick': 'src/quick-main.ts' } },
]

await bundleApp(new URL('.', import.meta.url), [
  ...(process.argv.includes('--broker-only') ? [] : commands),
  { format: 'cachedScript', entries: { 'broker/script': 'src/broker-main.ts' } },
  ...brokerSupport,
])
