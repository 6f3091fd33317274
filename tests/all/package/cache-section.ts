import assert from 'node:assert/strict';
import { newRedisForTest } from '../../system/integration/redis-for-test.js';
import type { Section } from './section.js';

/** A database of files, which all processes share, and which records each load. */
const books = `
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { Injectable, Module } from '@nestjs/common';

export interface Book { id: string; title: string }

@Injectable()
export class Books {
  async find(id: string): Promise<Book | null> {
    await appendFile(process.env.DATA + '/loads', id + ' ');
    return setTimeout(100, JSON.parse(await readFile(process.env.DATA + '/' + id, 'utf8').catch(() => 'null')));
  }
  save(book: Book) { return writeFile(process.env.DATA + '/' + book.id, JSON.stringify(book)); }
}

@Module({ providers: [Books], exports: [Books] })
export class BooksModule {}`;

const app = `
import { Controller, Get, Module, Param, Put } from '@nestjs/common';
import { Library, LibraryModule } from './library.js';

@Controller()
class TitlesController {
  constructor(private library: Library) {}
  @Get('titles/:id') async show(@Param('id') id: string): Promise<string> { return (await this.library.find(id))?.title ?? 'none'; }
  @Put('titles/:id/:title') save(@Param('id') id: string, @Param('title') title: string) { return this.library.save({ id, title }); }
  // @ts-expect-error If the package's types had become \`any\`, this would compile.
  async misspelt() { return (await this.library.find(''))?.titel; }
}

@Module({ imports: [LibraryModule], controllers: [TitlesController] })
export class AppModule {}`;

export const cacheSection: Section = {
  heading: 'Cache',
  files: { 'src/books.ts': books, 'src/library-app.ts': app },
  async check({ startApp, started, user }) {
    const redis = started.adopt(await newRedisForTest(), (server) => server.remove());
    const variables = {
      REDIS_URL: redis.url,
      DATA: user.run('mktemp', '-d', `${user.home}/data.XXX`).trim(),
    };
    const urls = [
      await startApp('./library-app.js', variables),
      await startApp('./library-app.js', variables),
    ];
    const save = async (title: string) =>
      assert.equal((await fetch(`${urls[0]}/titles/1/${title}`, { method: 'PUT' })).status, 200);
    const readAll = async () => {
      const reads = urls.flatMap((url) => Array.from({ length: 20 }, () => fetch(`${url}/titles/1`)));
      return [...new Set(await Promise.all(reads.map(async (read) => (await read).text())))];
    };
    assert.deepEqual(await readAll(), ['none']);
    await save('Emma');
    assert.deepEqual([await readAll(), await readAll()], [['Emma'], ['Emma']]);
    assert.equal(user.run('cat', `${variables.DATA}/loads`), '1 1 ');
    redis.pause();
    await save('Persuasion');
    assert.deepEqual(await readAll(), ['Persuasion']);
  },
};
