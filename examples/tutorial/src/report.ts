import Database from 'libsql'

const database = new Database('shop.db', { timeout: 5000 })
console.table(database.prepare('SELECT country, orders, coupons, total FROM revenue ORDER BY country').all())
