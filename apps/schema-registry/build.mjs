// @boundaries-ignore By path, because npm builds a clone in which the workspace is not installed.
import { bundleApp } from '../../packages/app-kit/bundle.mjs'

await bundleApp(new URL('.', import.meta.url), [{ format: 'modules', entries: { 'app/main': 'src/main.ts' } }])
