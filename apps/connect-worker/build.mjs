import { bundleApp } from '../../packages/app-kit/bundle.mjs'

await bundleApp(new URL('.', import.meta.url), [
  { format: 'modules', entries: { 'app/main': 'src/main.ts', 'app/connect-task': 'src/connect-task-main.ts' } },
])
