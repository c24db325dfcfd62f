import { bundleApp } from '../../packages/app-kit/bundle.mjs'

await bundleApp(new URL('.', import.meta.url), [
  { format: 'modules', entries: { 'app/main': 'src/main.ts' }, withConsolePage: true },
])
