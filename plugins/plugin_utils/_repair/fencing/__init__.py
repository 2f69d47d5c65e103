"""Frees the pods and volumes of a node that is proven to write no more, and lets that node return."""
