// @module-tag manual
import { testPages } from './page-tests.ts'

testPages(import.meta.filename)
