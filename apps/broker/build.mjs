// @boundaries-ignore Imported by relative path, because npm builds a git clone in which the workspace is not installed.
import { brokerSupport, bundleApp } from '../../packages/app-kit/bundle.mjs'

await bundleApp(new URL('.', import.meta.url), [
  { format: 'cachedScript', entries: { 'broker/script': 'src/main.ts' } },
  ...brokerSupport,
])
