/**
 * Bundles the `ottla` program: `dist/ottla.js` has the commands, with chunks in `dist/ottla`, and `dist/broker/script.js` has the broker.
 */
// @boundaries-ignore By path, because npm builds a clone in which the workspace is not installed.
import { brokerSupport, bundleApp } from '../../packages/app-kit/bundle.mjs'

// They share their chunks with the commands, so that the connectors are bundled once.
const threads = {
  'ottla/rest-beside': 'src/rest-beside-main.ts',
  'ottla/connect-task': '../connect-worker/src/connect-task-main.ts',
  'ottla/connect-beside': 'src/connect-beside-main.ts',
  'ottla/console-beside': 'src/console-beside-main.ts',
}

await bundleApp(new URL('.', import.meta.url), [
  { format: 'modules', entries: { ottla: 'src/main.ts', ...threads }, chunks: 'ottla', withConsolePage: true },
  { format: 'cachedScript', entries: { 'ottla/quick': 'src/quick-main.ts' } },
  { format: 'cachedScript', entries: { 'broker/script': 'src/broker-main.ts' } },
  ...brokerSupport,
])
