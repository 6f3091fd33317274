import { expect, test } from '@jest/globals';
import { requireTarget, toRequestTarget } from './load-target.js';

test.each([
  'localhost:8080',
  'http://127.0.0.1:8080',
  'http://localhost:8080/',
  'http://[::1]:8080',
  'http://127.9.9.9:1',
  'https://localhost',
  'http://0.0.0.0:8080',
])('load on %s needs no confirmation', (url) => {
  expect(requireTarget(url, false).isLoopback).toBe(true);
});

test.each([
  'example.com',
  'http://example.com',
  'http://10.0.0.1:8080',
  'http://127.0.0.1.example.com',
  'http://localhost.example.com',
])('load on %s needs the confirmation of its owner', (url) => {
  expect(() => requireTarget(url, false)).toThrow(/--i-own-this-target/);
  expect(requireTarget(url, true).isLoopback).toBe(false);
});

test.each(['ftp://localhost', 'two words', ''])('"%s" is not a valid target', (url) => {
  expect(() => requireTarget(url, true)).toThrow(/is not an http:/);
});

test('the default port of a target is 80', () => {
  expect(requireTarget('http://localhost/', false).port).toBe(80);
});

test.each([
  ['/s?q=茶杯', '/s?q=%E8%8C%B6%E6%9D%AF'],
  ['/s?q=%E8%8C%B6 100%', '/s?q=%E8%8C%B6%20100%25'],
  ['api/products#top', '/api/products'],
  ['//a/{b}\r\nX: 1', '//a/%7Bb%7D%0D%0AX:%201'],
])('the path %j is sent as %s', (path, target) => expect(toRequestTarget(path)).toBe(target));
