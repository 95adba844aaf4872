"""Django's cache backend `gramme.django.GrammeCache`. The session engine is `gramme.django.sessions`."""

from ._cache import GrammeCache

__all__ = ["GrammeCache"]
