import { brokerSupport, bundleApp } from '../../packages/app-kit/bundle.mjs'

await bundleApp(new URL('.', import.meta.url), [
  { format: 'cachedScript', entries: { 'broker/script': 'src/main.ts' } },
  ...brokerSupport,
])
