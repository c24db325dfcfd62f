// @boundaries-ignore Imported by relative path, because npm builds a git clone in which the workspace is not installed.
import { bundleApp } from '../../packages/app-kit/bundle.mjs'

await bundleApp(new URL('.', import.meta.url), [{ format: 'modules', entries: { 'app/main': 'src/main.ts' } }])
