import { h, render } from 'preact'
import { App } from './app.tsx'
import { applyTheme } from './parts/theme.ts'
import { start } from './server.ts'

applyTheme()
start(() => render(h(App, {}), document.body))
