import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freePort } from './free-ports.ts'
import { requirePrograms } from './system-programs.ts'

/** Starts nginx with default settings. `locations` can pass requests to `http://app`, which rotates over `ports`. */
export async function startNginx(options: {
  readonly ports: readonly number[]
  readonly locations?: string
  readonly hasTls?: boolean
}): Promise<{ readonly port: number; stop(): Promise<void> }> {
  requirePrograms('nginx', 'openssl')
  const { ports, locations = 'location / { proxy_pass http://app; }', hasTls = false } = options
  const cwd = mkdtempSync(join(tmpdir(), 'nodosum-nginx-'))
  const port = await freePort()
  if (hasTls) {
    const command =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout key -out cert'
    execFileSync('openssl', command.split(' '), { cwd, stdio: 'ignore' })
  }
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  const configuration = `daemon off; master_process off; pid pid; events {}
    http {
      access_log off; ${temporary.map((name) => `${name}_temp_path ${name};`).join(' ')}
      upstream app { ${ports.map((one) => `server 127.0.0.1:${one};`).join(' ')} }
      server {
        listen 127.0.0.1:${port} ${hasTls ? 'ssl; ssl_certificate cert; ssl_certificate_key key' : ''};
        ${locations}
      }
    }`
  writeFileSync(join(cwd, 'nginx.conf'), configuration)
  const child = spawn('nginx', ['-p', cwd, '-c', 'nginx.conf', '-e', 'stderr'])
  let output = ''
  child.stderr.on('data', (chunk) => {
    output += chunk
  })
  const closed = once(child, 'close').then(() => rmSync(cwd, { recursive: true }))
  // nginx writes this file once it listens.
  while (!existsSync(join(cwd, 'pid'))) {
    if (child.exitCode !== null) throw new Error(`nginx did not start: ${output}`)
    await delay(10)
  }
  return {
    port,
    stop: async () => {
      child.kill('SIGKILL')
      await closed
    },
  }
}
