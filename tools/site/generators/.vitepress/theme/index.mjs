import { inBrowser, withBase } from 'vitepress'
import DefaultTheme from 'vitepress/theme'
import './site.css'

export default {
  extends: DefaultTheme,
  enhanceApp({ router }) {
    // TypeDoc writes the API reference, so VitePress's router cannot load a search result that is in it.
    router.onBeforeRouteChange = (to) => {
      const api = withBase('/api/')
      if (!inBrowser || !to.startsWith(api) || location.pathname.startsWith(api)) return true
      location.assign(to)
      return false
    }
  },
}
